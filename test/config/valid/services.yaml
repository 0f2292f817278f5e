# warn: bramble:hosts: one server: the cluster is down whenever it is; three survive the loss of one
# warn: bramble:network.ingressAddress: is not set: Traefik takes a free address of the pools, which may change, and your DNS records would then be wrong; set it (`kubectl -n traefik get service traefik` shows today's)
# warn: bramble:platform.monitoring.receivers: nobody gets alerts: they only show in Alertmanager and Grafana; list a receiver
# warn: bramble:k3s.snapshots.offHost: the snapshots of etcd are on their server alone: set k3s.snapshots.offHost to a place outside, see docs/runbooks/backup.md
hosts: [{ name: pi-1, address: 192.168.1.21, role: server }]
ssh: { requireHostKeys: false }
network: { pools: [{ name: lan, addresses: [192.168.1.150-192.168.1.180] }] }
media: { enabled: false }
ops: { appBackups: { nfs: { server: nas.lan, path: /copies } } }
apps:
  backend:
    image: ghcr.io/acme/backend:1.8.0
    port: 8000
    uses: [postgres, valkey]
    host: api
    before: [npm, run, migrate]
  login: { image: ghcr.io/acme/login:1.8.0, port: 3000, uses: [hydra, oathkeeper] }
  web: { image: ghcr.io/acme/web:1.8.0, port: 80, uses: [backend, mariadb] }
services:
  postgres:
    instances: 3
    storage: 20Gi
    version: 18.4-standard-trixie
    spec: { resources: { limits: { memory: 1Gi } }, postgresql: { parameters: { work_mem: 8MB } } }
    operator: { values: { replicaCount: 2 } }
  mariadb: { storage: 2Gi, version: 11.4.8, resources: { memory: 512Mi } }
  valkey: { storage: 2Gi, version: 1.1.0 }
  hydra: { host: id }
  oathkeeper:
    host: api-gateway
    rules:
      - id: login
        match: { url: "https://api-gateway.bramble.home.arpa/login<.*>", methods: [GET, POST] }
        upstream: { url: "http://login.apps.svc:3000" }
        authenticators: [{ handler: anonymous }]
        authorizer: { handler: allow }
        mutators: [{ handler: noop }]
