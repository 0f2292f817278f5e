# expect: bramble:apps.two.volumes./b.size: differs from that of apps.one.volumes./a, which is the same volume: give only its `name` here
# expect: bramble:apps.two.node: pi-2 cannot have the volume both, which is on the disk of pi-1: choose that host, or set `shared: true`
hosts:
  - { name: pi-1, address: 192.168.1.21, role: server }
  - { name: pi-2, address: 192.168.1.22, role: agent }
apps:
  one: { image: "acme/one:1", node: pi-1, volumes: { /a: { name: both, size: 1Gi } } }
  two: { image: "acme/two:1", node: pi-2, volumes: { /b: { name: both, size: 2Gi } } }
