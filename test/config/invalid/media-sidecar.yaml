# expect: bramble:media.apps.qbittorrent.sidecars.vpn: baseline does not admit a VPN: set media.podSecurity to privileged
# expect: bramble:media.apps.qbittorrent.sidecars.vpn: can keep nothing: remove its `volumes` and writable files
storage: { nfs: { server: nas, path: /srv } }
media:
  podSecurity: baseline
  apps:
    qbittorrent: { sidecars: { vpn: { image: "acme/vpn:1", volumes: { /vpn: { size: 1Gi } } } } }
