services:
  player:
    image: example/journal:1
    ports: ["8084:8080"]
    volumes: ["media:/data:ro"]
  films:
    image: example/journal:1
    environment: { VERSION: "1" }
    ports: ["8085:8080"]
    volumes: ["media:/data"]
  subtitles:
    image: example/journal:1
    environment: { VERSION: "1" }
    ports: ["8086:8080"]
    volumes: ["media:/data"]
volumes:
  media:
