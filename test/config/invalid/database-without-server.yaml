# expect: bramble:apps.blog.database.name: needs a database server: add postgres, mariadb or valkey to `uses`
apps: { blog: { image: "acme/a:1", database: { name: shop } } }
