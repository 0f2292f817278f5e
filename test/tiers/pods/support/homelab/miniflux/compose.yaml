# The settings of contrib/docker-compose/basic.yml in github.com/miniflux/v2.
volumes: { miniflux-db: {} }
services:
  miniflux:
    container_name: miniflux
    image: ${MINIFLUX_IMAGE:-miniflux/miniflux:latest}
    environment:
      DATABASE_URL: postgres://miniflux:${PASSWORD}@db/miniflux?sslmode=disable
      RUN_MIGRATIONS: 1
      CREATE_ADMIN: 1
      ADMIN_USERNAME: admin
      ADMIN_PASSWORD: ${ADMIN_PASSWORD}
      DEBUG: 1
    ports: ["80:8080"]
    depends_on: { db: { condition: service_healthy } }
    restart: always
  db:
    container_name: postgres
    image: postgres:latest
    environment:
      { POSTGRES_DB: miniflux, POSTGRES_USER: miniflux, POSTGRES_PASSWORD: "${PASSWORD}" }
    healthcheck: { test: [CMD, pg_isready, -U, miniflux], start_period: 30s, interval: 10s }
    volumes: ["miniflux-db:/var/lib/postgresql"]
    restart: always
