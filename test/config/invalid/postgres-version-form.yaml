# expect: bramble:services.postgres.version: latest is not a tag of CloudNativePG's images (such as 18.7-minimal-trixie)
services: { postgres: { version: latest } }
