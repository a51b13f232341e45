"""The client of moosefs.mjs, through libmfsio. usage: moosefs-driver.py MASTER

The set is spread over a few files. Each element has its own slot, which holds 0 or the element plus 1.
"""
import ctypes
import errno
import json
import os
import sys
import threading
import time
from contextlib import contextmanager

FILES = 3
Slot = ctypes.c_int64
library = ctypes.CDLL('libmfsio.so.1', use_errno=True)
library.mfs_pread.argtypes = library.mfs_pwrite.argtypes = [ctypes.c_int, ctypes.c_void_p, ctypes.c_size_t, ctypes.c_int64]
output = threading.Lock()


class Configuration(ctypes.Structure):
    """`mfscfg` of mfsio.h."""
    _fields_ = [(name, ctypes.c_char_p) for name in ('host', 'port', 'password', 'mount_point', 'path')] + [
        (name, ctypes.c_int) for name in
        ('read_cache_mb', 'write_cache_mb', 'tries', 'error_on_lost_chunk', 'error_on_no_space', 'sugid_mode', 'copy_sgid')]


def call(name, *arguments):
    result = getattr(library, f'mfs_{name}')(*arguments)
    if result < 0:
        raise OSError(ctypes.get_errno(), f'{name}: {errno.errorcode.get(ctypes.get_errno())}')
    return result


@contextmanager
def opened(number, flags):
    file = call('open', b'/set%d' % number, flags, 0o666)
    try:
        yield file
    finally:
        library.mfs_close(file)


def add(element):
    index, number = divmod(element, FILES)
    with opened(number, os.O_WRONLY | os.O_CREAT) as file:
        call('pwrite', file, ctypes.byref(Slot(element + 1)), 8, 8 * index)
        call('fsync', file)
    return element


def read(number):
    elements, slots, offset = [], (Slot * 8192)(), 0
    try:
        with opened(number, os.O_RDONLY) as file:
            while True:
                size = call('pread', file, slots, ctypes.sizeof(slots), offset)
                elements += [slot - 1 for slot in slots[:size // 8] if slot != 0]
                offset += size
                if size < ctypes.sizeof(slots):
                    return elements
    except FileNotFoundError:
        return []


def respond(op):
    try:
        value = add(op['value']) if op['f'] == 'add' else [one for number in range(FILES) for one in read(number)]
        response = {'type': 'ok', 'value': value}
    except OSError as error:
        response = {'type': 'fail' if op['f'] == 'read' else 'info', 'error': error.strerror}
    with output:
        print(json.dumps({'id': op['id'], **response}), flush=True)


configuration = Configuration(
    host=sys.argv[1].encode(), port=b'9421', mount_point=b'momus', path=b'/', read_cache_mb=16, write_cache_mb=16, tries=30)
while library.mfs_init(ctypes.byref(configuration), 0) < 0:
    time.sleep(1)
for line in sys.stdin:
    threading.Thread(target=respond, args=(json.loads(line),), daemon=True).start()
