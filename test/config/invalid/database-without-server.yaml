# expect: bramble:apps.blog.database.name: is in no server: add postgres or mariadb to `uses`
apps: { blog: { image: "acme/a:1", database: { name: shop } } }
