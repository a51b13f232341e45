import { expect, test } from 'vitest';
import { crashReportIn } from '../../../src/core/ledger/crash-reports.ts';

test.each([
  [
    'file:///a.mjs:1\nthrow x;\n^\n\nError: boom\n    at file:///a.mjs:1:7\n\nNode.js v20.20.2\n',
    'Error: boom',
    true,
  ],
  ["a: a.c:3: main: Assertion `n > 0' failed.\n", "a: a.c:3: main: Assertion `n > 0' failed.", true],
  ['panic: lost\n\ngoroutine 1 [running]:\n', 'panic: lost', true],
  [
    'Exception in thread Thread-1:\nTraceback (most recent call last):\n  File "a.py"\nAssertionError: lost\n',
    'AssertionError: lost',
    true,
  ],
  [
    'Exception in thread Thread-1:\nTraceback (most recent call last):\n  File "a.py"\nOSError: gone\n',
    'OSError: gone',
    false,
  ],
  [
    'Exception in thread "pool-1" java.lang.AssertionError: lost\n',
    'Exception in thread "pool-1" java.lang.AssertionError: lost',
    true,
  ],
  ["thread 'worker' panicked at src/main.rs:4:9:\n", "thread 'worker' panicked at src/main.rs:4:9:", false],
  [
    'LOG:  server process (PID 7) was terminated by signal 11: Segmentation fault\n',
    'terminated by signal 11: Segmentation fault',
    false,
  ],
])('the report in %j is found', (output, error, isCertain) => {
  expect(crashReportIn(`started\n${output}still running\n`)).toEqual({ error, isCertain });
});

test('ordinary log lines are no reports', () => {
  const log =
    'using Node.js v20.20.2\npanic: is only a word here\nError: retrying\nterminated by signal 15\n';
  expect(crashReportIn(log)).toBeUndefined();
});
