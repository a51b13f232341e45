# One program, as which a container runs says its argument: web, worker or beat
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from os import environ
from socket import gethostname
from time import sleep, time
import redis, sys

queue = redis.Redis(environ['REDIS_HOST'], socket_timeout=5, decode_responses=True)

class Jobs(BaseHTTPRequestHandler):
    def do_POST(self):
        try:
            queue.lpush('jobs', self.path[1:])
            self.answer(202, '')
        except redis.RedisError as error:
            self.answer(503, type(error).__name__)

    def do_GET(self):
        self.answer(200, '\n'.join(queue.smembers('done')))

    def answer(self, code, body):
        self.send_response(code)
        self.send_header('Content-Length', str(len(body)))
        self.end_headers()
        self.wfile.write(body.encode())

    def log_message(self, *_):
        pass

def work():
    own = f'taken by {gethostname()}'
    # What it had taken when it was killed.
    while queue.rpoplpush(own, 'jobs'):
        pass
    while True:
        job = queue.brpoplpush('jobs', own, timeout=1)
        if job is not None:
            sleep(0.05)
            queue.pipeline().sadd('done', job).lrem(own, 1, job).execute()

def beat():
    while True:
        queue.lpush('jobs', f'report-{int(time())}')
        sleep(float(environ['EVERY']))

def web():
    ThreadingHTTPServer(('', 8000), Jobs).serve_forever()

{'web': web, 'worker': work, 'beat': beat}[sys.argv[1]]()
