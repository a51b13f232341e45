# Counts its requests, and says so: GET /metrics
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.request import urlopen

requests = 0

class App(BaseHTTPRequestHandler):
    def do_GET(self):
        global requests
        requests += 1
        body = f'# TYPE requests counter\nrequests {requests}\n' if self.path == '/metrics' else urlopen('http://localhost:8001/etc/hostname').read().decode()
        self.send_response(200)
        self.send_header('Content-Type', 'text/plain')
        self.end_headers()
        self.wfile.write(body.encode())

    def log_message(self, *_):
        pass

ThreadingHTTPServer(('', 8000), App).serve_forever()
