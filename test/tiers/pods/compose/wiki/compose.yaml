services:
  app:
    image: example/tools:1
  db:
    image: example/tools:1
    environment: { ANSWER: db of wiki }
    expose: [8080]
