# Two servers behind HAProxy, which finds them by DNS and asks each whether it is well.
services:
  balancer:
    image: haproxy:2
    ports: ["80:80"]
    volumes: ["./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro"]
    depends_on: { app: { condition: service_healthy } }
    sysctls: [net.ipv4.ip_unprivileged_port_start=0]
    networks: [public, internal]
  app:
    image: python:3
    scale: 2
    command: python3 -u /srv/app.py
    working_dir: /srv
    configs: [{ source: app, target: /srv/app.py }]
    user: "1000:1000"
    expose: ["8000"]
    healthcheck: { test: "wget -qO- http://localhost:8000/health", interval: 5s }
    restart: on-failure
    networks: [internal]
networks:
  public:
  internal: { internal: true }
configs:
  app:
    content: |
      from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
      from socket import gethostname
      class App(BaseHTTPRequestHandler):
          def do_GET(self):
              self.send_response(200)
              self.end_headers()
              self.wfile.write(gethostname().encode())
      ThreadingHTTPServer(('', 8000), App).serve_forever()
