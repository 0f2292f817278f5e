# expect: bramble:apps.blog.database.extensions: are for PostgreSQL: add postgres to `uses`, or remove them
apps: { blog: { image: "acme/a:1", uses: [mariadb], database: { extensions: [vector] } } }
