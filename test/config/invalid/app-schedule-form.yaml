# expect: bramble:apps.backend.schedule: daily is no schedule: write five fields, such as 23 * * * *
apps: { backend: { image: "acme/backend:1", schedule: daily } }
