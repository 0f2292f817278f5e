# expect: bramble:apps.blog.database.extensions[0]: pgvector is not in PostgreSQL's image: did you mean `vector`?
apps: { blog: { image: "acme/a:1", uses: [postgres], database: { extensions: [pgvector] } } }
