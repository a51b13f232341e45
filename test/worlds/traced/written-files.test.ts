// @module-tag slow
// @module-tag traced
import { expect, test } from 'vitest';
import { PYTHON, TRACING } from '../../suite/requirements.ts';

/** Repeats its cases, because some time slices close and duplicate files without a ptrace stop. */
const SCRIPT = `
import errno, fcntl, os
def written(name):
    fd = os.open(name, os.O_CREAT | os.O_RDWR)
    os.pwrite(fd, b'a', 0)
    os.pwrite(fd, b'b', 1)
    return fd
def error_of(call, *arguments):
    try: call(*arguments)
    except OSError as error: return errno.errorcode[error.errno]
results = set()
for i in range(10):
    closed = written(f'closed{i}')
    os.close(closed)
    errors = error_of(os.pwrite, closed, b'x', 0), error_of(os.fsync, closed)
    other, replaced = written(f'other{i}'), written(f'replaced{i}')
    os.dup2(other, replaced)
    os.pwrite(replaced, b'c', 2)
    appended = written(f'appended{i}')
    fcntl.fcntl(appended, fcntl.F_SETFL, os.O_APPEND)
    for byte in b'c', b'd': os.pwrite(appended, byte, 0)
    results.add((*errors, *(open(f'{name}{i}').read() for name in ('closed', 'other', 'replaced', 'appended'))))
for result in results: print(*result)`;

test.runIf(TRACING.isMet() && PYTHON.isMet())(
  'a write notices that its descriptor was closed, replaced or changed',
  async () => {
    const { withMachine } = await import('./run-program.ts');
    const { output } = withMachine(1, (_, run) => run('/usr/bin/python3', '-c', SCRIPT), {
      fastPath: 'files',
    });
    expect(output).toBe('EBADF EBADF ab abc ab abcd\n');
  },
);
