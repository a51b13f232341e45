# Counts votes, and shows the counts: GET /
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from os import environ
from threading import Thread
from time import sleep
import json, psycopg2, redis

queue = redis.Redis(host='queue', socket_timeout=5)

def connect():
    db = psycopg2.connect(environ['DATABASE_URL'], connect_timeout=2)
    db.autocommit = True
    return db

class Counts(BaseHTTPRequestHandler):
    def do_GET(self):
        try:
            with connect().cursor() as cursor:
                cursor.execute('select choice, count from votes order by choice')
                code, body = 200, json.dumps(dict(cursor.fetchall()))
        except psycopg2.Error as error:
            code, body = 503, str(error)
        self.send_response(code)
        self.send_header('Content-Length', str(len(body)))
        self.end_headers()
        self.wfile.write(body.encode())

    def log_message(self, *_):
        pass

with connect().cursor() as cursor:
    cursor.execute('create table if not exists votes (choice text primary key, count int)')
Thread(target=ThreadingHTTPServer(('', 8080), Counts).serve_forever, daemon=True).start()
while True:
    try:
        db = connect()
        while True:
            # The mistake: between here and the commit the vote is nowhere.
            vote = queue.blpop('votes', timeout=1)
            if vote is None:
                continue
            with db.cursor() as cursor:
                cursor.execute('insert into votes values (%s, 1) on conflict (choice) do update set count = votes.count + 1', [vote[1].decode()])
    except (psycopg2.Error, redis.RedisError) as error:
        print('again, after', type(error).__name__, flush=True)
        sleep(0.5)
