# Two servers keep prices in PostgreSQL, and Redis caches them.
services:
  api:
    build: ./api
    environment:
      DATABASE_URL: postgres://app:secret@db:5432/app
      REDIS_URL: redis://cache:6379
      CACHE: ${CACHE:-on}
    depends_on:
      db: { condition: service_healthy }
      cache: { condition: service_started }
    ports: ["8080:8080"]
    healthcheck:
      test: ["CMD", "wget", "-qO-", "http://localhost:8080/health"]
  other-api:
    extends: api
    ports: !override ["8081:8080"]
  db:
    image: postgres:15
    command: postgres -c synchronous_commit=${COMMIT:-on}
    environment: { POSTGRES_USER: app, POSTGRES_PASSWORD: secret }
    volumes:
      - data:/var/lib/postgresql/data
      - ./init.sql:/docker-entrypoint-initdb.d/init.sql:ro
    healthcheck:
      test: ["CMD-SHELL", "pg_isready --username app"]
  cache:
    image: redis:7
volumes:
  data:
