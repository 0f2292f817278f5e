services:
  meter:
    image: example/tools:1
    devices: ["/dev/fuse:/dev/stick"]
    volumes:
      - /srv/readings:/readings
      - /srv/manuals:/manuals:ro
