"""The durable state is one file of JSON lines: a snapshot with all other state, followed by updates."""
import os


def runs_of(numbers):
    """Returns [first, last] for each run of consecutive numbers in a sorted list."""
    runs = []
    for number in numbers:
        if runs and runs[-1][1] == number - 1:
            runs[-1][1] = number
        else:
            runs.append([number, number])
    return runs


class Storage:
    """A release adds `FILES`, `file_name`, and the functions that encode and decode records and snapshots."""

    def __init__(self, data):
        self.data, self.file = data, None
        self.term, self.vote, self.status, self.log = 0, None, 'recovering', []
        self.snapshot = {'index': 0, 'term': 0, 'version': 0, 'values': {}}
        for name in self.FILES:
            if os.path.exists(f'{data}/{name}'):
                self.load(f'{data}/{name}')
                break

    def is_empty(self):
        return self.snapshot['version'] == 0

    def last(self):
        return self.snapshot['index'] + len(self.log)

    def position(self):
        return [self.term_at(self.last()), self.last()]

    def entries_after(self, index):
        return self.log[index - self.snapshot['index'] :]

    def term_at(self, index):
        offset = index - self.snapshot['index']
        if 0 <= offset <= len(self.log):
            return self.log[offset - 1][0] if offset else self.snapshot['term']

    def load(self, path):
        with open(path, 'rb') as file:
            for line in file:
                try:
                    record = self.decode_record(line)
                except (ValueError, KeyError, TypeError):
                    break  # The last update is torn.
                self.replay(**record)
        if self.is_empty():
            raise RuntimeError(f'{path} has no snapshot')

    def replay(self, snapshot=None, after=None, entries=None, **fields):
        if snapshot:
            self.snapshot = self.decode_snapshot(snapshot)
        if entries:
            self.log[after - self.snapshot['index'] :] = entries
        vars(self).update(fields)

    def update(self, **record):
        self.replay(**record)
        if not self.is_empty():
            self.write(record)

    def write(self, record):
        self.file.write(self.encode_record(record) + '\n')
        self.file.flush()
        os.fsync(self.file.fileno())

    def install(self, snapshot):
        is_prefix = self.term_at(snapshot['index']) == snapshot['term']
        self.log = self.entries_after(snapshot['index']) if is_prefix else []
        self.snapshot = snapshot
        self.rewrite()

    def rewrite(self):
        """Replaces the file atomically. An empty node stores nothing, and repeats its recovery after a crash."""
        if self.is_empty():
            return
        self.write_all(f'{self.data}/new')
        os.rename(f'{self.data}/new', f'{self.data}/{self.file_name()}')
        directory = os.open(self.data, os.O_RDONLY)
        os.fsync(directory)
        os.close(directory)

    def write_all(self, path):
        self.file = open(path, 'w')
        fields = {name: vars(self)[name] for name in ('term', 'vote', 'status', 'log')}
        self.write({'snapshot': self.encode_snapshot(), **fields})
