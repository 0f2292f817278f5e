# expect: bramble:network.pools[1].name: lan is already the name of network.pools[0]: names must differ
# expect: bramble:network.nameservers[0]: 0.0.0.11 is reserved (0.0.0.0/8): write the one in your network
# expect: bramble:network.gateway: 192.168.1.1 (your router) lies in MetalLB's range 192.168.1.1-192.168.1.9 (network.pools[0].addresses[0]): move one of them
# expect: bramble:k3s.virtualIp: 192.168.2.10 is outside network.subnet (192.168.1.0/24): it is announced by ARP, so choose a free address beside the servers
k3s: { virtualIp: 192.168.2.10 }
network:
  subnet: 192.168.1.0/24
  gateway: 192.168.1.1
  nameservers: [0.0.0.11]
  pools:
    - { name: lan, addresses: [192.168.1.1-192.168.1.9] }
    - { name: lan, addresses: [192.168.1.160/28] }
