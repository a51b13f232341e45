# The service of bank.mjs, with Python's drivers. Each request has its own SQL connection.
import os
from contextlib import closing, suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

IS_FIXED = os.environ['VERSION'] == 'fixed'


class Sql:
    id_type = 'serial'
    placeholder = '%s'
    insert_unless_present = 'insert into users (name) values (?) on conflict do nothing'

    def __init__(self):
        with closing(self.connect()) as db:
            unique = 'unique' if IS_FIXED else ''
            self.query(db, f'create table if not exists users (id {self.id_type}, name varchar(9) {unique})')
            self.query(db, 'create table if not exists accounts (name varchar(9) primary key, balance int)')
            if not self.query(db, 'select * from accounts'):
                self.query(db, "insert into accounts values ('ann', 100), ('bob', 0)")

    def query(self, db, text, *values):
        cursor = db.cursor()
        cursor.execute(text.replace('?', self.placeholder), values)
        return cursor.description and cursor.fetchall()

    def users(self):
        with closing(self.connect()) as db:
            if IS_FIXED:
                self.query(db, self.insert_unless_present, 'ann')
            elif not self.query(db, 'select * from users where name = ?', 'ann'):
                self.query(db, 'insert into users (name) values (?)', 'ann')

    def transfers(self):
        with closing(self.connect()) as db:
            if IS_FIXED:
                self.query(db, 'begin')
            self.query(db, 'update accounts set balance = balance - 10 where name = ?', 'ann')
            self.query(db, 'update accounts set balance = balance + 10 where name = ?', 'bob')
            if IS_FIXED:
                self.query(db, 'commit')


class Postgres(Sql):
    def connect(self):
        import psycopg
        return psycopg.connect(host='db', user='postgres', autocommit=True)


class Mysql(Sql):
    insert_unless_present = 'insert ignore into users (name) values (?)'

    def connect(self):
        import pymysql
        return pymysql.connect(host='db', user='app', password='secret', database='bank', autocommit=True)


class Sqlite(Sql):
    id_type = 'integer primary key'
    placeholder = '?'

    def connect(self):
        import sqlite3
        return sqlite3.connect('bank.db', isolation_level=None)


class Redis:
    def __init__(self):
        import redis
        self.redis = redis.Redis('db')
        self.redis.msetnx({'ann': 100, 'bob': 0})

    def users(self):
        if IS_FIXED:
            self.redis.sadd('users', 'ann')
        elif self.redis.lpos('users', 'ann') is None:
            self.redis.rpush('users', 'ann')

    def transfers(self):
        target = self.redis.pipeline() if IS_FIXED else self.redis
        target.decrby('ann', 10)
        target.incrby('bob', 10)
        if IS_FIXED:
            target.execute()


class Mongodb:
    def __init__(self):
        import pymongo
        self.db = pymongo.MongoClient('db').bank
        self.db.users.create_index('name', unique=IS_FIXED)
        self.db.accounts.update_one({}, {'$setOnInsert': {'ann': 100, 'bob': 0}}, upsert=True)

    def users(self):
        from pymongo.errors import DuplicateKeyError
        if self.db.users.find_one({'name': 'ann'}) is None:
            with suppress(DuplicateKeyError):
                self.db.users.insert_one({'name': 'ann'})

    def transfers(self):
        for change in [{'ann': -10, 'bob': 10}] if IS_FIXED else [{'ann': -10}, {'bob': 10}]:
            self.db.accounts.update_one({}, {'$inc': change})


bank = globals()[os.environ['KIND'].capitalize()]()


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        try:
            getattr(bank, self.path[1:])()
            self.send_response(204)
        except Exception:
            self.send_response(500)
        self.end_headers()


ThreadingHTTPServer(('', 80), Handler).serve_forever()
