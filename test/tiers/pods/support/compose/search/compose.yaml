x-search: &search
  image: example/tools:1
  environment:
    DATABASE_URL: postgres://finder:${PASSWORD}@db:5432/search
services:
  server: *search
  worker: *search
  db:
    image: pgvector/pgvector:0.8.1-pg18
    environment:
      POSTGRES_DB: search
      POSTGRES_USER: finder
      POSTGRES_PASSWORD: ${PASSWORD}
    volumes: ["db:/var/lib/postgresql"]
volumes:
  db:
