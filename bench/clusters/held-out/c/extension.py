"""Durable storage for PySyncObj, whose own journal is never synced and has neither the term nor the vote."""
import os
import pickle
import struct
import zlib
from contextlib import contextmanager

HEADER = struct.Struct('<II')


@contextmanager
def exit_on_disk_error():
    try:
        yield
    except OSError as error:
        os.write(2, f'{error}\n'.encode())
        os._exit(1)


def sync_path(path):
    descriptor = os.open(path, os.O_RDONLY)
    os.fsync(descriptor)
    os.close(descriptor)


def replace_durably(source, target):
    with exit_on_disk_error():
        sync_path(source)
        os.rename(source, target)
        sync_path(os.path.dirname(target))


class Journal(list):
    """The log in memory. Each sync appends one checksummed record, with the ballot and the changes to the log."""

    def __init__(self, path):
        self.ballot, self.changes = (0, None), []
        with open(path, 'a+b') as file:
            file.seek(0)
            data, offset = file.read(), 0
        while offset + HEADER.size <= len(data):
            size, checksum = HEADER.unpack_from(data, offset)
            record = data[offset + HEADER.size:offset + HEADER.size + size]
            if not record or zlib.crc32(record) != checksum:
                break
            self.ballot, changes = pickle.loads(record)
            for start, end, entries in changes:
                self[start:end] = entries
            offset += HEADER.size + size
        # After a failed sync, the old file may have records that are only in the page cache.
        self.file = open(f'{path}.new', 'wb')
        self.write([(0, None, list(self))])
        replace_durably(f'{path}.new', path)

    def write(self, changes):
        record = pickle.dumps((self.ballot, changes))
        with exit_on_disk_error():
            self.file.write(HEADER.pack(len(record), zlib.crc32(record)) + record)
            self.file.flush()
            os.fsync(self.file)

    def sync(self, *ballot):
        if self.changes or ballot != self.ballot:
            self.ballot = ballot
            self.write(self.changes)
            self.changes = []

    def splice(self, start, end, *entries):
        self[start:end] = entries
        self.changes.append((start, end, entries))

    def add(self, *entry):
        self.splice(len(self), None, entry)

    def clear(self):
        self.splice(0, None)

    def deleteEntriesFrom(self, start):
        self.splice(start, None)

    def deleteEntriesTo(self, end):
        self.splice(0, end)

    # The commit index is volatile, as in the Raft paper.
    def getRaftCommitIndex(self):
        return 1

    def setRaftCommitIndex(self, _):
        pass

    def onOneSecondTimer(self):
        pass
