# Votes as in many examples: a page takes them, a worker counts them in the background, and a proxy stands before both.
x-python: &python
  image: python:3
  environment: { PYTHONUNBUFFERED: 1, DATABASE_URL: "postgresql://postgres:secret@db/votes" }
  restart: always
services:
  proxy:
    image: nginx:1
    ports: ["8000:80"]
    volumes: ["./proxy.conf:/etc/nginx/conf.d/default.conf:ro"]
    depends_on: [vote, worker]
    networks: [front]
  vote:
    <<: *python
    command: python /app/vote.py
    volumes: ["./vote.py:/app/vote.py:ro"]
    depends_on: [queue]
    networks: [front, back]
  worker:
    <<: *python
    command: python /app/worker.py
    volumes: ["./worker.py:/app/worker.py:ro"]
    depends_on: { queue: { condition: service_started }, db: { condition: service_healthy } }
    networks: [front, back]
    healthcheck:
      test: python -c "import urllib.request; urllib.request.urlopen('http://localhost:8080/', timeout=3)"
  queue:
    image: redis:7
    command: redis-server --protected-mode no --appendonly yes --appendfsync always
    volumes: ["queue:/data"]
    networks: [back]
  db:
    image: postgres:15
    environment: { POSTGRES_PASSWORD: secret, POSTGRES_DB: votes }
    volumes: ["db:/var/lib/postgresql/data"]
    networks: [back]
    healthcheck:
      test: ["CMD-SHELL", "pg_isready -U postgres"]
      interval: 5s
networks: { front: , back: }
volumes: { queue: , db: }
