services:
  console:
    image: example/tools:1
    environment: { ANSWER: over TLS }
    ports: ["8443:443"]
    secrets: [token]
    sysctls: { net.core.somaxconn: 1234 }
    volumes:
      - ./tls.key:/etc/tls.key:ro
      - ./tls.crt:/etc/tls.crt:ro
      - ./greet.sh:/usr/local/bin/greet:ro
      - ./settings.ini:/etc/settings.ini
    labels:
      traefik.enable: "true"
      traefik.http.routers.console.rule: Host(`console.example.org`)
      traefik.http.services.console.loadbalancer.server.port: "443"
      traefik.http.services.console.loadbalancer.server.scheme: https
  beacon:
    image: example/tools:1
    network_mode: host
    environment: { ANSWER: from the host, PORTS: 8097 8098 }
    labels:
      traefik.enable: "true"
      traefik.http.routers.beacon.rule: Host(`beacon.example.org`)
      traefik.http.services.beacon.loadbalancer.server.port: "8097"
  tunnel:
    image: example/tools:1
    cap_add: [NET_ADMIN]
    devices: [/dev/net/tun]
    environment: { ANSWER: the tunnel, PORTS: "8000" }
  fetcher:
    image: example/tools:1
    network_mode: service:tunnel
secrets:
  token: { file: ./token }
