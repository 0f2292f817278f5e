services:
  app:
    image: example/tools:1
    volumes: ["editor:/editor:ro"]
  db:
    image: example/tools:1
    environment: { ANSWER: db of wiki }
    expose: [8080]
  editor:
    image: wordpress:6.1
    entrypoint: [sh, -c, "trap exit TERM; sleep infinity & wait"]
    volumes: ["editor:/usr/src/wordpress/wp-includes/js/dist"]
volumes:
  editor:
