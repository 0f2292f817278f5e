# expect: bramble:apps.blog.database.name: hydra is the database of Hydra: choose another name
apps: { blog: { image: "acme/a:1", uses: [postgres, hydra], database: { name: hydra } } }
