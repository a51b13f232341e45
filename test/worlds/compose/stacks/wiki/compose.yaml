# A wiki as many are installed: a server with PostgreSQL and a cache in Redis, and a proxy that speaks to the world.
x-logging: &logging
  driver: json-file
  options: { max-size: "10m", max-file: "3" }

services:
  proxy:
    image: nginx:1
    restart: unless-stopped
    ports: ["${HTTP_PORT:-8080}:80"]
    volumes: ["./proxy.conf:/etc/nginx/conf.d/default.conf:ro"]
    depends_on: [wiki]
    logging: *logging
  wiki:
    image: python:3
    restart: unless-stopped
    command: python3 -u /app/wiki.py
    env_file: wiki.env
    init: true
    read_only: true
    tmpfs: [/tmp]
    cap_drop: [ALL]
    secrets: [password]
    volumes: ["./wiki.py:/app/wiki.py:ro"]
    depends_on:
      db: { condition: service_healthy }
      cache: { condition: service_started }
    healthcheck:
      test: ["CMD", "python3", "-c", "import urllib.request as u; u.urlopen('http://localhost:3000/healthz')"]
      interval: 10s
      start_period: 30s
    logging: *logging
  db:
    image: postgres:15
    restart: unless-stopped
    environment: { POSTGRES_USER: wiki, POSTGRES_PASSWORD: secret }
    shm_size: 128mb
    volumes: ["db:/var/lib/postgresql/data"]
    healthcheck:
      test: ["CMD-SHELL", "pg_isready -U wiki"]
      interval: 5s
    logging: *logging
  cache:
    image: redis:7
    restart: unless-stopped
    command: redis-server --protected-mode no --save "" --maxmemory 64mb --maxmemory-policy allkeys-lru
    ulimits: { nofile: { soft: 4096, hard: 4096 } }
    logging: *logging

secrets:
  password: { file: ./password.txt }
volumes:
  db:
