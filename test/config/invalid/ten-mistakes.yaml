# expect: bramble:hosts[0].name: Pi_1 is not a Kubernetes name (lower-case letters, digits and '-', at most 63, such as pi-1): write pi-1
# expect: bramble:hosts[1].address: 192.168.1.300 is not an IPv4 address (four numbers from 0 to 255, such as 192.168.1.20)
# expect: bramble:hosts[2].role: worker is no choice here: use server or agent
# expect: bramble:hosts[4].labls: unknown key: did you mean `labels`?
# expect: bramble:ssh.prt: unknown key: did you mean `port`?
# expect: bramble:k3s.version: 1.36.4 is not a k3s version (such as v1.37.4+k3s1; take the tag of a release)
# expect: bramble:hosts[3].address: 192.168.1.160 (host pi-4) lies in MetalLB's range 192.168.1.150-192.168.1.180 (network.pools[0].addresses[0]): move one of them
# expect: bramble:network.ingressAddress: 192.168.1.149 lies in no pool: add it to network.pools or choose an address from 192.168.1.150-192.168.1.180
# expect: bramble:media.apps.plex.address: 10.0.0.1 lies in no pool: add it to network.pools or choose an address from 192.168.1.150-192.168.1.180
# expect: bramble:storage.nfs: name either `server` (a NAS) or `host` (a host that exports its SSD), not both
hosts:
  - { name: Pi_1, address: 192.168.1.21, role: server }
  - { name: pi-2, address: 192.168.1.300, role: server }
  - { name: pi-3, address: 192.168.1.23, role: worker }
  - { name: pi-4, address: 192.168.1.160, role: agent }
  - { name: pi-5, address: 192.168.1.25, role: agent, labls: {} }
ssh: { requireHostKeys: false, prt: 22 }
k3s: { version: 1.36.4 }
network:
  ingressAddress: 192.168.1.149
  pools: [{ name: lan, addresses: [192.168.1.150-192.168.1.180] }]
storage: { nfs: { server: nas, host: pi-4, path: /srv } }
ops: { appBackups: { enabled: false } }
media: { apps: { plex: { address: 10.0.0.1 } } }
