# expect: bramble:media.wiring.schedule: hourly is no schedule: write five fields, such as 23 * * * *
storage: { nfs: { server: 192.168.1.5, path: /srv/media } }
media: { wiring: { schedule: hourly } }
