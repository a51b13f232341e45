"""The formats of release 1."""
import json
from raft import Raft
from storage import Storage, runs_of

VERSION = 1


class Store(Storage):
    FILES = ['log']

    def file_name(self):
        return 'log'

    def encode_record(self, record):
        return json.dumps({'record': record})

    def decode_record(self, line):
        return json.loads(line)['record']

    def encode_snapshot(self):
        encoded = {'index': self.snapshot['index'], 'term': self.snapshot['term']}
        for key, value in self.snapshot['values'].items():
            if isinstance(value, list):
                encoded.setdefault('sets', {})[key] = runs_of(value)
            else:
                encoded.setdefault('registers', {})[key] = value
        return encoded

    def decode_snapshot(self, encoded):
        values = encoded.get('registers', {})
        for key, runs in encoded.get('sets', {}).items():
            values[key] = [number for first, last in runs for number in range(first, last + 1)]
        return {'index': encoded['index'], 'term': encoded['term'], 'version': VERSION, 'values': values}


class Node(Raft):
    def export_snapshot(self):
        return self.store.encode_snapshot()

    def import_snapshot(self, encoded):
        return self.store.decode_snapshot(encoded)
