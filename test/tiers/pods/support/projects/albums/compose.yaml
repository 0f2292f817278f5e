services:
  app:
    image: example/journal:1
    environment: { VERSION: "1", PGHOST: db, PGUSER: postgres, CACHE_HOST: cache }
    ports: ["8081:8080"]
    volumes: ["photos:/data"]
    depends_on: [db, cache]
  db:
    image: postgres:18.0
    user: "999"
    environment: { PGDATA: /var/lib/postgresql/18/docker, POSTGRES_HOST_AUTH_METHOD: trust }
    volumes:
      - db:/var/lib/postgresql
      - ./tables.sql:/docker-entrypoint-initdb.d/tables.sql:ro
  cache:
    image: valkey/valkey:8.0.0
  frame:
    image: example/journal:1
    ports: ["8082:8080"]
    volumes: ["photos:/data:ro"]
    networks: [wall]
networks:
  wall:
volumes:
  photos:
  db:
