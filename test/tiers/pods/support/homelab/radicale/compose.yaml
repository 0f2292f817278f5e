# The settings of compose.yaml in github.com/Kozea/Radicale.
name: Radicale
volumes:
  config:
    { name: radicale-config, driver: local, driver_opts: { device: ./config, o: bind, type: none } }
  data: { name: radicale-data, driver: local, driver_opts: { device: ./data, o: bind, type: none } }
services:
  radicale:
    image: ghcr.io/kozea/radicale:stable
    volumes: ["config:/etc/radicale", "data:/var/lib/radicale"]
    ports: ["5232:5232"]
