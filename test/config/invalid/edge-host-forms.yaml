# expect: bramble:hosts[0].sshAddress: gate.example.org:99999 is not an address or name, perhaps with a port (such as pi-1.example.org or 203.0.113.7:2201)
# expect: bramble:hosts[0].dataDisk: /var/lib/rancher/k3s is not a mount point (such as /mnt/ssd: without spaces, and outside /var/lib/rancher)
# expect: bramble:hosts[0].packages[0]: -o is not a package name (such as open-iscsi)
# expect: bramble:hosts[0].proxy: proxy.lan:3128 is not a proxy's URL or `none` (such as http://proxy.lan:3128; user and password go into the secret proxyLogin)
hosts:
  - name: pi-1
    address: 192.168.1.21
    role: server
    sshAddress: gate.example.org:99999
    dataDisk: /var/lib/rancher/k3s
    packages: [-o]
    proxy: proxy.lan:3128
