# expect: bramble:hosts[0].address: fd00::11 is IPv6, which is not supported: it must be an IPv4 address (four numbers from 0 to 255, such as 192.168.1.20)
# expect: bramble:hosts[0].sshAddress: [fd00::11]:22 is IPv6, which is not supported: it must be an address or name, perhaps with a port (such as pi-1.example.org or 203.0.113.7:2201)
# expect: bramble:k3s.clusterCidr: 10.42.0.0/16,2001:db8:42::/56 is IPv6, which is not supported: it must be a CIDR block (such as 10.42.0.0/16)
# expect: bramble:network.pools[0].addresses[0]: fd00::100-fd00::1ff is IPv6, which is not supported: it must be an address range (write 192.168.1.150-192.168.1.180 or 192.168.1.160/28)
hosts:
  - { name: pi-1, address: "fd00::11", sshAddress: "[fd00::11]:22", role: server }
k3s: { clusterCidr: "10.42.0.0/16,2001:db8:42::/56" }
network: { pools: [{ name: lan, addresses: ["fd00::100-fd00::1ff"] }] }
