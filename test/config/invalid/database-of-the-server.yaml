# expect: bramble:apps.blog.database.name: mysql belongs to mariadb itself: set another name
apps: { blog: { image: "acme/a:1", uses: [mariadb], database: { name: mysql } } }
