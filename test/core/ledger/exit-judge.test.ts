import { describe, expect, test } from 'vitest';
import { crashReportIn } from '../../../src/core/ledger/crash-reports.ts';
import { namesDiskError } from '../../../src/core/ledger/error-patterns.ts';
import { type Exit, isCrashInShutdown, judgeExit } from '../../../src/core/ledger/exit-judge.ts';

const afterDiskError = (exit: Exit, seconds: number | null) =>
  judgeExit(exit, { disk: { error: { text: 'EIO', age: seconds === null ? null : seconds * 1e9 } } })?.kind;

describe('a disk error', () => {
  test.each([
    ['it last printed: bye', true],
    ['it last printed: No space left on device', undefined],
  ])('leaves a doubt about the exit code 0 after "%s": %s', (error, isDoubtful) => {
    const excuse = judgeExit({ code: 0, error }, { disk: { error: { text: 'EIO', age: 0 } } });
    expect([excuse?.kind, excuse?.isDoubtful]).toEqual(['disk-error', isDoubtful]);
  });

  test.each<[string, Exit, number | null]>([
    ['an exit just afterwards', { code: 1, error: 'it last printed: giving up' }, 0],
    ['an assertion just afterwards', { code: 134, error: "Assertion `written == n' failed." }, 1],
    ['SIGBUS just afterwards', { code: 135, error: 'it printed nothing' }, 0],
    ['a late exit that names it', { code: 1, error: 'cannot flush: Input/output error' }, 60],
    ['a late panic that names it', { code: 134, error: 'PANIC: No space left on device' }, 60],
    ['an uncaught exception that wraps it', { code: 1, error: 'Error: save, caused by EIO', thrown: {} }, 60],
    [
      'a Java exception that it caused',
      { code: 1, error: 'Exception in thread "a" X', log: ['Caused by: java.io.IOException: No space left'] },
      0,
    ],
  ])('excuses %s', (_, exit, seconds) => expect(afterDiskError(exit, seconds)).toBe('disk-error'));

  test.each<[string, Exit, number | null]>([
    ['an assertion 20 s later', { code: 134, error: "Assertion `a' failed.", log: ['write: EIO'] }, 20],
    ['a silent abort 20 s later', { code: 134, error: 'it last printed: write: EIO' }, 20],
    ['an exit if no call has failed', { code: 1, error: 'it printed nothing' }, null],
    ['a double free', { code: 134, error: 'free(): double free detected in tcache 2' }, 0],
    ['a segmentation fault', { code: null, signal: 'SIGSEGV', error: 'it last printed: EIO' }, 0],
    ['a division by zero', { code: 136, error: 'it printed nothing' }, 0],
    [
      'a segmentation fault that the JVM caught',
      { code: 134, error: '', log: ['# SIGSEGV (0xb) at pc=0x1'] },
      0,
    ],
    ['a nil dereference in Go', { code: 2, error: 'panic: runtime error: invalid memory address' }, 0],
    [
      'a Java bug on any thread',
      { code: 1, error: 'Exception in thread "w" java.lang.NullPointerException' },
      0,
    ],
    [
      'an unrelated Java exception',
      { code: 1, error: 'Exception in thread "w" java.lang.IllegalStateException' },
      0,
    ],
    ['an unrelated uncaught exception', { code: 1, error: 'Error: no such user', thrown: {} }, 0],
  ])('does not excuse %s', (_, exit, seconds) => expect(afterDiskError(exit, seconds)).toBeUndefined());

  test('excuses only the reports in an output that name it', () => {
    const excused =
      'Exception in thread "a" X\n\tat A.a(A.java:1)\nCaused by: IOException: Input/output error\n';
    const other = 'Exception in thread "b" java.lang.AssertionError';
    expect(crashReportIn(excused, namesDiskError)).toBeUndefined();
    expect(crashReportIn(`${excused}${other}\n`, namesDiskError)?.error).toBe(other);
  });
});

test('a restart policy excuses an ordinary failure, but only mayEnd excuses a segmentation fault', () => {
  const others = [{ kind: 'restart-policy', text: 'restarted' } as const];
  const segfault = { code: 139, error: 'probing' };
  expect(judgeExit({ code: 1, error: '' }, { others })?.kind).toBe('restart-policy');
  expect(judgeExit(segfault, { others })).toBeUndefined();
  const permitted = [{ says: /prob/g, because: 'by design' }];
  for (const _ of [1, 2])
    expect(judgeExit(segfault, { permitted })).toEqual({ kind: 'permitted', text: 'by design' });
});

test.each([
  ['[INF] Server Exiting..', false],
  ['received SIGTERM, shutting down', false],
  ['FATAL: bad checksum, exiting', true],
  ['could not flush; shutting down', true],
])('exit code 1 in a shutdown after "%s" is a crash: %s', (error, isCrash) => {
  expect(isCrashInShutdown({ code: 1, error })).toBe(isCrash);
});

test.each([
  [['[ERR] bad route', 'Initiating Shutdown', 'Server Exiting'], false],
  [['Initiating Shutdown', '[ERR] cannot connect to n2', 'Server Exiting'], false],
  [['Initiating Shutdown', '[ERR] cannot flush', 'Server Exiting'], true],
  [['[ERR] cannot flush', 'Server Exiting'], true],
])('exit code 1 in a shutdown with the output %j is a crash: %s', (tail, isCrash) => {
  expect(isCrashInShutdown({ code: 1, error: tail.find((line) => line.includes('ERR'))!, tail })).toBe(
    isCrash,
  );
});

test('during a shutdown, only the exit code 0 and a stop signal are expected', () => {
  const exits = [0, 1, 143, 134, 139].map((code) => ({ code, error: '' }));
  const panic = { code: 2, error: 'panic: close of closed channel' };
  expect([...exits, panic].map(isCrashInShutdown)).toEqual([false, true, false, true, true, true]);
});
