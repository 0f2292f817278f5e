# expect: bramble:apps.backup-wiki-data: needs the CronJob backup-wiki-data, and so does apps.wiki.volumes./data: give the newer one another name or path
# expect: bramble:apps.app-backups: needs the name app-backups, and so does ops.appBackups: give the newer one another name or path
# expect: bramble:apps.default-deny: needs the name default-deny, and so does platform.namespaces.networkPolicies: give the newer one another name or path
ops: { appBackups: { nfs: { server: nas.lan, path: /backups } } }
apps:
  wiki: { image: "example.com/wiki:1.0", volumes: { /data: { size: 1Gi } } }
  backup-wiki-data: { image: "example.com/copy:1.0", schedule: "@daily" }
  app-backups: { image: "example.com/copy:1.0" }
  default-deny: { image: "example.com/wall:1.0" }
