# Takes votes: POST /cats
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
import redis

queue = redis.Redis(host='queue', socket_timeout=2)

class Votes(BaseHTTPRequestHandler):
    def do_POST(self):
        try:
            queue.rpush('votes', self.path[1:])
            self.send_response(202)
        except redis.RedisError as error:
            self.send_response(503, type(error).__name__)
        self.send_header('Content-Length', '0')
        self.end_headers()

    def log_message(self, *_):
        pass

ThreadingHTTPServer(('', 8080), Votes).serve_forever()
