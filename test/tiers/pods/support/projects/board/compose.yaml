# Without depends_on, it gives the rows of an import that dropped that key.
services:
  web:
    image: example/journal:1
    environment: { VERSION: "1", NEEDS: api }
    ports: ["8083:8080"]
    volumes: ["posts:/data"]
  api:
    image: example/journal:1
    expose: [8080]
    volumes: ["posts:/data"]
volumes:
  posts:
