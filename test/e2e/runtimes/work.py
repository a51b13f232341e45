"""Compiles asyncio in threads, uses the network and SQLite, and computes for seconds without a system call."""
import asyncio, hashlib, os, pathlib, sqlite3, time, urllib.request
from concurrent.futures import ThreadPoolExecutor, as_completed


def work(path):
    code = compile(path.read_text(), path.name, 'exec')
    return path.name, id(code), urllib.request.urlopen('http://api/').read()


with ThreadPoolExecutor(4) as pool, sqlite3.connect('/tmp/work.db') as db:
    db.execute('create table modules (name, address, response)')
    key = pool.submit(hashlib.pbkdf2_hmac, 'sha256', b'password', os.urandom(16), 5_000_000)
    sources = pathlib.Path(asyncio.__file__).parent.glob('*.py')
    for job in as_completed([pool.submit(work, path) for path in sources]):
        db.execute('insert into modules values (?, ?, ?)', job.result())
    print(set(db.execute('select * from modules')))
print('done', key.result().hex(), time.time_ns())
