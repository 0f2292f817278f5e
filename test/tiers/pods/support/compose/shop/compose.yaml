services:
  app:
    image: example/tools:1
    volumes: ["uploads:/uploads"]
  db:
    image: example/tools:1
    environment: { ANSWER: db of shop }
    volumes: ["uploads:/seen:ro"]
volumes:
  uploads:
