# Keeps each page with all its revisions: PUT /page, GET /page
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from os import environ
import psycopg2, redis

cache = redis.Redis.from_url(environ['REDIS_URL'], socket_timeout=1, socket_connect_timeout=1)
password = open('/run/secrets/password').read().strip()

def connect():
    db = psycopg2.connect(host=environ['DATABASE_HOST'], user=environ['DATABASE_USER'], password=password, connect_timeout=2,
                          options='-c statement_timeout=3000')
    db.autocommit = True
    return db

def cached(page, text=None):
    try:
        return cache.get(page) if text is None else cache.set(page, text, ex=int(environ['CACHE_SECONDS']))
    except redis.RedisError:
        return None

class Wiki(BaseHTTPRequestHandler):
    protocol_version = 'HTTP/1.1'

    def do_PUT(self):
        text = self.rfile.read(int(self.headers['Content-Length'])).decode()
        with connect() as db, db.cursor() as cursor:
            cursor.execute('insert into revisions (page, text) values (%s, %s) returning id', [self.path, text])
            self.answer(200, str(cursor.fetchone()[0]))

    def do_GET(self):
        if self.path == '/healthz':
            return self.answer(200, 'ok')
        text = cached(self.path)
        if text is None:
            with connect() as db, db.cursor() as cursor:
                cursor.execute('select text from revisions where page = %s order by id desc limit 1', [self.path])
                found = cursor.fetchone()
            if found is None:
                return self.answer(404, '')
            text = found[0].encode()
            cached(self.path, text)
        self.answer(200, text.decode())

    def answer(self, code, body):
        self.send_response(code)
        self.send_header('Content-Length', str(len(body)))
        self.end_headers()
        self.wfile.write(body.encode())

    def handle_one_request(self):
        try:
            super().handle_one_request()
        except psycopg2.Error as error:
            self.answer(503, type(error).__name__)

    def log_message(self, *_):
        pass

with connect() as db, db.cursor() as cursor:
    cursor.execute('create table if not exists revisions (id serial primary key, page text, text text)')
ThreadingHTTPServer(('', 3000), Wiki).serve_forever()
