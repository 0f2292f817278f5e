# The settings of the first example in README-Docker.md of Syncthing 1.30.0.
services:
  syncthing:
    container_name: syncthing
    image: syncthing/syncthing
    hostname: my-syncthing
    environment: { PUID: 1000, PGID: 1000 }
    ports: ["8384:8384", "22000:22000/tcp", "22000:22000/udp", "21027:21027/udp"]
    healthcheck:
      test: curl -fkLsS -m 2 127.0.0.1:8384/rest/noauth/health | grep -o --color=never OK || exit 1
      retries: 3
      timeout: 10s
      interval: 1m
    volumes: ["/wherever/st-sync:/var/syncthing"]
    restart: unless-stopped
