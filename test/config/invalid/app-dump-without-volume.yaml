# expect: bramble:apps.db.dump: needs /pg in a writable volume that is backed up: add { /pg: { size: 5Gi } } to `volumes`, or write `dump: false`
apps:
  db:
    {
      image: "acme/db:1",
      dump: postgres,
      environment: { PGDATA: /pg },
      volumes: { /var/lib/postgresql: { size: 1Gi } },
    }
