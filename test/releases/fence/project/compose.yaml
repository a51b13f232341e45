services:
  api:
    image: momus-test-probe:1
    command: [/probe, serve, /data/file]
    volumes: ["data:/data"]
    healthcheck:
      test: [CMD, /probe, exists, /probe]
      interval: 2s
  web:
    image: momus-test-probe:1
    command: [/probe, serve, /data/file]
    volumes: ["/data"]
    ports: ["8080:8080"]
    depends_on:
      api: { condition: service_healthy }
volumes:
  data:
