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
  expect(crashReportIn(`started\n${output}still running\n`)).toMatchObject({ error, isCertain });
});

const traceback = (outermost: string): string =>
  `Traceback (most recent call last):\n  File "a.py", line 1, in ${outermost}\n    main()\n`;

test.each([
  [traceback('<module>'), "KeyError: 'missing'", ''],
  [traceback('_run_module_as_main'), 'shop.OutOfStock', ''],
  [
    '  + Exception Group Traceback (most recent call last):\n  |   File "a.py", line 1, in <module>\n  | ',
    'ExceptionGroup: jobs (1 sub-exception)',
    '',
  ],
  ['  File "a.py", line 1\n    a b\n      ^\n', 'SyntaxError: invalid syntax', ''],
  ['', 'PHP Fatal error:  Uncaught Exception: lost in a.php:1', ''],
  ['', "a.rb:1:in `fetch': key not found: :a (KeyError)", ''],
  ['', 'Unhandled exception. System.InvalidOperationException: lost', ''],
  ['', "terminate called after throwing an instance of 'int'", ''],
  ['', 'fatal error: concurrent map writes', '\ngoroutine 1 [running]:'],
  ['', 'panic: runtime error: invalid memory address', '[signal SIGSEGV]\n\ngoroutine 1 [running]:'],
])('an error that reached the top level is found: %j %s', (before, error, after) => {
  expect(crashReportIn(`started\n${before}${error}\n${after}\n`)).toEqual({ error, isCertain: false });
});

test.each([
  `${traceback('handle_request')}KeyError: 'logged'`,
  `${traceback('<module>')}KeyboardInterrupt`,
  'SyntaxError: Unexpected end of JSON input',
])('a handled error or an interrupt is no report: %j', (output) => {
  expect(crashReportIn(output)).toBeUndefined();
});

test('ordinary log lines are no reports', () => {
  const log =
    'using Node.js v20.20.2\npanic: is only a word here\nError: retrying\nterminated by signal 15\n';
  expect(crashReportIn(log)).toBeUndefined();
});
