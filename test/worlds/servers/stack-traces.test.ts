import { expect, test } from 'vitest';
import { unexpectedExit } from '../../../src/worlds/servers/unexpected-exit.ts';

const END = { process: 'db', code: 1, signal: null };
const exitAfter = (...lines: string[]) => unexpectedExit(END, `ready\n${lines.join('\n')}\n`);
const filler = (line: (i: number) => string) => Array.from({ length: 12 }, (_, i) => line(i));

const JAVA = [
  'ERROR Unable to load the database',
  'java.lang.RuntimeException: load failed',
  ...filler((i) => `\tat a.Server.run(Server.java:${i})`),
  'Caused by: java.io.EOFException: short read',
  '\tat a.Log.next(Log.java:7)',
  '\t... 12 more',
  'INFO closing',
  'ERROR Exiting JVM with code 1',
];

test.each([
  ['Java', JAVA, 'java.io.EOFException: short read', 'Log.java:7'],
  [
    'Go',
    [
      'panic: index 9 is out of range',
      '',
      'goroutine 71 [running]:',
      ...filler((i) => `go.uber.org/zap.(*Logger).Panic(0x${i})\n\t/go/zap/logger.go:${i} +0x1`),
      'example.com/raft.(*log).commitTo(0xc0)',
      '\t/src/raft/log.go:237 +0x10',
      'exit status 2',
    ],
    'panic: index 9 is out of range',
    'raft/log.go:237',
  ],
  [
    'Python',
    [
      'Traceback (most recent call last):',
      ...filler((i) => `  File "app.py", line ${i}, in step\n    step()`),
      '  File "store.py", line 40, in load',
      '    return json.load(file)',
      'json.decoder.JSONDecodeError: Expecting value',
      'CRITICAL shutting down',
    ],
    'JSONDecodeError: Expecting value',
    'store.py',
  ],
  [
    'Erlang',
    [
      ...[
        '    exception error: no match of right hand side value {error,eof}',
        '      in function  store:recover/1 (store.erl, line 88)',
        '    ancestors: [store_sup]',
      ].map((line) => `2026-01-01 00:00:01.000000+00:00 [error] <0.9.0> ${line}`),
      'Kernel pid terminated (application_controller)',
      'Crash dump is being written to: erl_crash.dump...done',
    ],
    'exception error: no match of right hand side value {error,eof}',
    'store.erl, line 88',
  ],
  [
    'Rust',
    [
      "thread 'main' panicked at src/wal.rs:12:5:",
      'bad checksum',
      'stack backtrace:',
      ...filler((i) => `  ${i}: core::panicking::panic_fmt\n             at /rustc/panicking.rs:1:1`),
      '  12: db::wal::replay',
    ],
    'bad checksum',
    'db::wal::replay',
  ],
  [
    'C++',
    [
      'F0101 00:00:01.000000    12 wal.cc:40] Check failed: size > 0',
      '*** Check failure stack trace: ***',
      ...filler((i) => `    @     0x7f0${i}  google::LogMessage::Fail()`),
      '    @     0x4011  db::Wal::Replay()',
    ],
    'Check failed: size > 0',
    'db::Wal::Replay()',
  ],
])('a crash of %s shows the exception and its own frames', (_, lines, error, frame) => {
  const exit = exitAfter(...lines);
  expect(exit.error).toContain(error);
  expect(exit.log.join('\n')).toContain(frame);
  expect(exit.log.length).toBeLessThan(15);
});

test('an exception that the program survived does not replace a specific reason', () => {
  const logged = ['java.io.IOException: connection reset', '\tat a.Peer.read(Peer.java:3)'];
  expect(exitAfter('ERROR a peer', ...logged, 'FATAL the log is corrupt').error).toBe(
    'FATAL the log is corrupt',
  );
  expect(exitAfter('WARN a peer', ...logged, 'ERROR Exiting').error).toBe('ERROR Exiting');
});
