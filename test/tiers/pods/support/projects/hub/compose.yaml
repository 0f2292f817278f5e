services:
  hub:
    image: example/journal:1
    network_mode: host
    environment: { VERSION: "1" }
    healthcheck: { test: [CMD, test, -e, /tmp/healthy] }
    volumes: ["events:/data"]
volumes:
  events:
