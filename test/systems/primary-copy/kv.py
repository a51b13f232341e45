"""A key-value store with one primary, from which the followers copy. usage: kv.py SELF PRIMARY DATA READS"""
import json, os, sys, threading, time, urllib.request
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

me, primary, data, reads = sys.argv[1:]
lock = threading.Lock()
values = json.load(open(f'{data}/values')) if os.path.exists(f'{data}/values') else {}

def save(new):
    with open(f'{data}/new', 'w') as file:
        json.dump(new, file)
        file.flush()
        os.fsync(file.fileno())
    os.rename(f'{data}/new', f'{data}/values')
    os.fsync(directory)
    values.update(new)

def follow():
    while True:
        try:
            values.update(json.load(urllib.request.urlopen(f'http://{primary}:8080/', timeout=1)))
        except Exception as error:
            print('cannot reach the primary:', error, flush=True)
        time.sleep(0.2)

class Handler(BaseHTTPRequestHandler):
    def reply(self, status, value):
        body = json.dumps(value).encode()
        self.send_response(status)
        self.send_header('Location', f'http://{primary}:8080{self.path}')
        self.send_header('Content-Length', len(body))
        self.end_headers()
        self.wfile.write(body)

    def do_GET(self):
        if self.path == '/':
            return self.reply(200, dict(values))
        # The bug: with reads=local, a follower responds from a copy that may be old.
        self.reply(200 if me == primary or reads == 'local' else 307, values.get(self.path))

    def do_PUT(self):
        value = json.loads(self.rfile.read(int(self.headers['Content-Length'])))
        if me != primary:
            return self.reply(307, None)
        with lock:
            save({**values, self.path: value})
        self.reply(200, None)

    def log_message(self, *args):
        pass

directory = os.open(data, os.O_RDONLY)
if me != primary:
    threading.Thread(target=follow, daemon=True).start()
ThreadingHTTPServer.request_queue_size = 128
ThreadingHTTPServer((me, 8080), Handler).serve_forever()
