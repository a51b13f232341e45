"""A counter in Redis, with the library redis-py. One process serves all clients. usage: driver.py RETRIES"""
import json, sys, threading
from concurrent.futures import ThreadPoolExecutor
from redis import Redis, RedisError, backoff, retry

policy = retry.Retry(backoff.NoBackoff(), int(sys.argv[1]))
connections, output = {}, threading.Lock()

def perform(redis, op):
    try:
        if op['f'] == 'read':
            response = {'type': 'ok', 'value': int(redis.get('counter') or 0)}
        else:
            redis.incrby('counter', op['value'])
            response = {'type': 'ok'}
    except RedisError as error:
        response = {'type': 'fail' if op['f'] == 'read' else 'info', 'error': str(error)}
    with output:
        print(json.dumps({'id': op['id'], **response}) + '\n', end='')

with ThreadPoolExecutor(1000) as threads:
    for line in sys.stdin:
        op = json.loads(line)
        for client in op['closed']:
            connections.pop(client, None)
        if op['client'] not in connections:
            connections[op['client']] = Redis(op['address'], retry=policy, retry_on_error=[RedisError])
        threads.submit(perform, connections[op['client']], op)
