"""Release 2 adds checksums, a new snapshot format, and a leadership transfer at shutdown.

Release 1 ignores the checksums. The other features wait for cluster version 2, which the leader proposes once all
nodes run this release. Until then, a node may be rolled back.
"""
import json
from raft import Raft, digest
from storage import Storage, runs_of

VERSION = 2


def encode(snapshot, version):
    encoded = {name: snapshot[name] for name in ('index', 'term', 'version')}
    registers = {key: value for key, value in snapshot['values'].items() if not isinstance(value, list)}
    sets = {key: runs_of(value) for key, value in snapshot['values'].items() if key not in registers}
    if version == 1:
        return {**encoded, 'registers': registers, 'sets': sets}
    return {**encoded, 'keys': {**registers, **half_open(sets)}}


def half_open(sets):
    return {key: [[first, last + 1] for first, last in runs] for key, runs in sets.items()}


def decode(encoded):
    keys = encoded.get('keys') or {**encoded.get('registers', {}), **half_open(encoded.get('sets', {}))}
    values = {
        key: [number for run in value for number in range(*run)] if isinstance(value, list) else value
        for key, value in keys.items()
    }
    return {'index': encoded['index'], 'term': encoded['term'], 'version': encoded.get('version', 1), 'values': values}


class Store(Storage):
    # The first file that exists is loaded. After an upgrade, `log` remains for the operator to archive.
    FILES = ['wal', 'log']
    lacks_checksums = False

    def file_name(self):
        return 'log' if self.snapshot['version'] == 1 else 'wal'

    def load(self, path):
        super().load(path)
        if self.lacks_checksums:
            print('adding checksums', flush=True)
            self.rewrite()

    def encode_record(self, record):
        return json.dumps({'record': record, 'crc': digest(record)})

    def decode_record(self, line):
        frame = json.loads(line)
        if 'crc' not in frame:
            self.lacks_checksums = True
        elif frame['crc'] != digest(frame['record']):
            raise ValueError('wrong checksum')
        return frame['record']

    def encode_snapshot(self):
        return encode(self.snapshot, self.snapshot['version'])

    def decode_snapshot(self, encoded):
        return decode(encoded)


class Node(Raft):
    def export_snapshot(self):
        return encode(self.store.snapshot, self.version)

    def import_snapshot(self, encoded):
        return decode(encoded)

    def shut_down(self):
        if self.leader == self.id and self.version >= 2:
            self.send(max(self.peers, key=self.matched.get), 'take_over')
        super().shut_down()

    def on_take_over(self, sender, **_):
        if self.store.status == 'voter':
            self.start_election()

    # If the same processes respond to two successive polls, then all nodes have run this release at the same time.

    def lead(self):
        self.poll, self.boots, self.earlier_boots = 1 if self.version == 1 else None, {}, None
        super().lead()

    def replicate(self, peer):
        super().replicate(peer, poll=None if peer in self.boots else self.poll)

    def on_append(self, sender, poll=None, **fields):
        super().on_append(sender, **fields)
        if poll:
            # The sender may be rolled back before this arrives, so release 1 must know the kind of message.
            self.send(sender, 'appended', is_accepted=True, index=0, poll=poll, boot=self.boot)

    def on_appended(self, sender, poll=0, boot=None, **fields):
        super().on_appended(sender, **fields)
        if self.leader != self.id or poll != self.poll:
            return
        self.boots[sender] = boot
        if self.boots == self.earlier_boots:
            self.poll = None
            self.propose('version', None, VERSION)
        elif len(self.boots) == len(self.peers):
            self.poll, self.boots, self.earlier_boots = poll + 1, {}, self.boots

    def apply(self, f, key, value):
        if f == 'version':
            self.version = value
            self.compact()
        return super().apply(f, key, value)
