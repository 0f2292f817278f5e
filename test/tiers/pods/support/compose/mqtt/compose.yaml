services:
  mosquitto:
    image: eclipse-mosquitto:2.0.11
    ports: ["1884:1883"]
    volumes:
      - ./mosquitto.conf:/mosquitto/config/mosquitto.conf:ro
      - ./passwords:/mosquitto/config/passwords:ro
      - data:/mosquitto/data
volumes:
  data:
