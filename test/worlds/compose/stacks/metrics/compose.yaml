# Prometheus asks a server and the machine for their figures; the exporter is on the network of the machine, as it is in most files.
services:
  prometheus:
    image: prometheus:2
    command:
      - --config.file=/etc/prometheus/prometheus.yml
      - --storage.tsdb.path=/prometheus
      - --web.enable-lifecycle
    restart: unless-stopped
    ports: ["9090:9090"]
    extra_hosts: ["host.docker.internal:host-gateway"]
    volumes:
      - ./prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - prometheus:/prometheus
    depends_on: [app]
  node-exporter:
    image: node-exporter:1
    command: ["--path.rootfs=/host", "--collector.disable-defaults", "--collector.loadavg", "--collector.meminfo"]
    network_mode: host
    pid: host
    restart: unless-stopped
    volumes: ["./:/host:ro"]
  app:
    image: python:3
    command: ["python3", "-u", "/app.py"]
    volumes: ["./app.py:/app.py:ro"]
    ports: ["8000:8000"]
  # It has no port of its own: it is at localhost for the server.
  sidecar:
    image: python:3
    network_mode: service:app
    command: ["python3", "-m", "http.server", "8001"]
volumes:
  prometheus:
