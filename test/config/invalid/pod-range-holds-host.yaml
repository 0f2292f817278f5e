# expect: bramble:k3s.clusterCidr: 192.168.1.0/25 contains host pi-1 (192.168.1.21): choose a range your network does not use
# expect: bramble:k3s.clusterCidr: 192.168.1.0/25 is too small: each host takes a /24, so this cluster needs a /24 or larger
k3s: { clusterCidr: 192.168.1.0/25 }
