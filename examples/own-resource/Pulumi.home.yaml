# Write your own address, then run `npx bramble hosts trust` to add the host's key.
config:
  bramble:hosts:
    - { name: pi-1, address: 10.77.0.11, role: server }
  bramble:cluster:
    name: home
  bramble:network:
    pools:
      - name: services
        addresses: [10.77.0.150-10.77.0.180]
    ingressAddress: 10.77.0.150
  bramble:media:
    enabled: false
