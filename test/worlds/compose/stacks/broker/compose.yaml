# Sensors that report to an MQTT broker, and a recorder that writes down all reports.
services:
  mosquitto:
    image: mosquitto:2
    container_name: broker
    volumes:
      - ./mosquitto.conf:/mosquitto/config/mosquitto.conf:ro
      - mosquitto:/mosquitto/data
    ports: ["1883:1883"]
    networks: { home: { aliases: [mqtt.home] } }
  recorder:
    image: mosquitto:2
    command: sh -c 'exec mosquitto_sub -h mqtt.home -i recorder -c -q 1 -k 5 -t "sensors/#" >> /records/all'
    volumes: ["records:/records"]
    depends_on: [mosquitto]
    restart: always
    networks: [home]
  sensor:
    image: mosquitto:2
    entrypoint: ["/bin/sh", "/sensor.sh"]
    environment: [TOPIC=sensors/cellar]
    volumes: ["./sensor.sh:/sensor.sh:ro", "sent:/sent"]
    depends_on: [recorder]
    restart: always
    tty: true
    networks: [home]
volumes: { mosquitto: , records: , sent: }
networks: { home: }
