# Jobs that a server takes and three workers do, as with Celery, Sidekiq or BullMQ; a scheduler adds some of its own.
x-worker: &worker
  image: python:3
  restart: always
  environment: &environment
    REDIS_HOST: queue
    PYTHONUNBUFFERED: "1"
  volumes: ["./jobs.py:/app/jobs.py:ro"]
  depends_on:
    queue: { condition: service_healthy }

services:
  web:
    <<: *worker
    command: ["python3", "/app/jobs.py", "web"]
    ports:
      - target: 8000
        published: "8000"
        protocol: tcp
  worker:
    <<: *worker
    command: ["python3", "/app/jobs.py", "worker"]
    deploy:
      replicas: 3
    stop_grace_period: 30s
  beat:
    <<: *worker
    command: ["python3", "/app/jobs.py", "beat"]
    environment:
      <<: *environment
      EVERY: 1
  queue:
    image: redis:7
    command: ["redis-server", "--protected-mode", "no", "--appendonly", "yes", "--appendfsync", "always"]
    volumes:
      - type: volume
        source: queue
        target: /data
    healthcheck: { test: ["CMD", "redis-cli", "ping"], interval: 2s, retries: 10 }
volumes: { queue: {} }
