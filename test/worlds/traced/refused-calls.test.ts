// @module-tag slow
// @module-tag traced
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { refusalTable } from '../../../catalogue/refusals.ts';
import { tablesOn } from '../../../catalogue/table-places.ts';
import { whyNoVirtualTime } from '../../../src/worlds/traced/support.ts';
import { CALL } from '../../../src/worlds/traced/trace/calls.ts';
import { ROOT } from '../../source-files.ts';
import { runProgram, withMachine } from './run-program.ts';

const can = (await whyNoVirtualTime()) === undefined;

/** Makes system calls by their numbers and prints with which errors they fail. */
const CALLS = `
import ctypes
libc = ctypes.CDLL(None, use_errno=True)
room = ctypes.create_string_buffer(4096)
for call in [
    (${CALL.io_uring_setup}, 1, room),
    (${CALL.mq_open}, b'queue', 0o102, 0o600, 0),
    (${CALL.adjtimex}, room),
    (${CALL.ptrace}, 16, 1, 0, 0),
]:
    libc.syscall(*call)
    print(ctypes.get_errno())`;

test.runIf(can)('calls in which the real kernel would wait, or look at the real machine, are refused', () => {
  const { output } = runProgram(1, '/usr/bin/python3', '-c', CALLS);
  expect(output).toBe('38\n38\n1\n1\n');
});

test.runIf(can)('a system call that Momus does not know is refused and named', () => {
  const refused: string[] = [];
  const code = 'import ctypes; [ctypes.CDLL(None).syscall(call) for call in (462, 1999)]';
  withMachine(1, (_, run) => run('/usr/bin/python3', '-c', code), {
    onRefusal: (process, what) => refused.push(`${process} ${what}`),
  });
  expect(refused).toEqual(['program mseal', 'program system call 1999']);
});

test('catalogue/system-calls.md lists what programs are refused as the handlers do it; npm run docs -- refusals writes it', () => {
  const page = readFileSync(join(ROOT, 'catalogue/system-calls.md'), 'utf8');
  expect(tablesOn(page, 'refused to').get('programs')?.split('\n')).toEqual(refusalTable().split('\n'));
});
