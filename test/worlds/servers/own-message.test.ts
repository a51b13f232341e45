import { expect, test } from 'vitest';
import { unexpectedExit } from '../../../src/worlds/servers/unexpected-exit.ts';

const ASSERTION = "store: apply.c:10: applyAll: Assertion `entry' failed.";
const report = (signal: number) => `\n\n=== REDIS BUG REPORT START ===\n# crashed by signal: ${signal}`;
const stamped = (...lines: string[]) => lines.map((line) => `2024-01-01 10:00:00 [db] ${line}`).join('\n');

test.each([
  ['!!!!\nSTORE PANIC\n!!!!\n\nThe log has a gap.', 'The log has a gap.', 'STORE PANIC'],
  [stamped('** FATAL ERROR **', '****', 'no snapshot'), '[db] no snapshot', '[db] ** FATAL ERROR **'],
  [`${ASSERTION}${report(6)}`, ASSERTION, 'crashed by signal: 6'],
  [`STORE PANIC\nThe log has a gap.${report(6)}`, 'The log has a gap.', 'crashed by signal: 6'],
  [`${ASSERTION}\nFATAL: received SIGABRT`, ASSERTION, 'FATAL: received SIGABRT'],
  [`ERROR: a peer is down${report(6)}`, 'crashed by signal: 6', undefined],
  [`FATAL: wrong password${report(11)}`, 'crashed by signal: 11', undefined],
  [
    'Traceback (most recent call last):\n  File "a.py", line 1, in f\n    assert a > b\n           ^^^^^\nAssertionError',
    'AssertionError: assert a > b',
    'AssertionError',
  ],
  ['FATAL: OOM\nshutting down', 'FATAL: OOM', undefined],
  ['STORE PANIC', 'STORE PANIC', undefined],
])('the crash in %j is named %j', (log, error, formerError) => {
  const exit = unexpectedExit({ process: 'store', code: 1, signal: null }, log);
  expect([exit.error, exit.formerError]).toEqual([error, formerError]);
});
