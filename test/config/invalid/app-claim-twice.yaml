# expect: bramble:apps.wiki-db.volumes./data: needs the claim wiki-db-data, and so does apps.wiki.volumes./db/data: give the newer one another name or path
apps:
  wiki: { image: "example.com/wiki:1.0", volumes: { /db/data: { size: 1Gi } } }
  wiki-db: { image: "example.com/wiki-db:1.0", volumes: { /data: { size: 1Gi } } }
