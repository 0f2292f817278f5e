# warn: bramble:hosts: one server: the cluster is down whenever it is; three survive the loss of one
# warn: bramble:network.ingressAddress: is not set: Traefik takes a free address of the pools, which may change, and your DNS records would then be wrong; set it (`kubectl -n traefik get service traefik` shows today's)
# warn: bramble:platform.monitoring.receivers: nobody gets alerts: they only show in Alertmanager and Grafana; list a receiver
# warn: bramble:k3s.snapshots.offHost: the snapshots of etcd are on their server alone: set k3s.snapshots.offHost to a place outside, see docs/runbooks/backup.md
hosts:
  - { name: pi-1, address: 192.168.1.21, role: server }
ssh: { requireHostKeys: false }
network:
  pools: [{ name: lan, addresses: [192.168.1.150-192.168.1.180] }]
media: { enabled: false }
