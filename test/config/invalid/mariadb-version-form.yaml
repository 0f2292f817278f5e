# expect: bramble:services.mariadb.version: latest is not a tag of MariaDB's images (such as 11.8.10-noble)
services: { mariadb: { version: latest } }
