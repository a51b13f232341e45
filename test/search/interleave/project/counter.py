from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

file = Path('/tmp/count')


class Counter(BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b'{"count": %s}' % (file.read_bytes() if file.exists() else b'0'))

    def do_POST(self):
        count = int(file.read_text() or 0) if file.exists() else 0
        file.write_text(str(count + 1))
        self.do_GET()


ThreadingHTTPServer(('', 80), Counter).serve_forever()
