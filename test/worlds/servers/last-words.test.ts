import { describe, expect, test } from 'vitest';
import { lastLoggedError } from '../../../src/worlds/servers/crash-cause.ts';

const LOGS: readonly [kind: string, message: string, log: string][] = [
  [
    'Node: between the place and the stack',
    "TypeError: Cannot read properties of undefined (reading 'term')",
    `listening on 7000
/srv/store.js:41
    if (entry.term < this.term) return;
              ^

TypeError: Cannot read properties of undefined (reading 'term')
    at Log.append (/srv/store.js:41:15)
    at Socket.<anonymous> (/srv/store.js:88:9)

Node.js v20.20.2
`,
  ],
  [
    'Node: an error with a message of two lines and a cause',
    "Error: could not apply entry 7; caused by TypeError: Cannot read properties of null (reading 'x')",
    `/srv/apply.js:3
  throw new Error('could not apply entry 7\\nof term 2', { cause });
  ^

Error: could not apply entry 7
of term 2
    at apply (/srv/apply.js:3:9) {
  [cause]: TypeError: Cannot read properties of null (reading 'x')
      at apply (/srv/apply.js:2:9)
}

Node.js v20.20.2
`,
  ],
  [
    'Node: something thrown that is no error',
    'no quorum',
    `/srv/vote.js:9
throw 'no quorum';
^
no quorum
(Use \`node --trace-uncaught ...\` to show where the exception was thrown)

Node.js v20.20.2
`,
  ],
  [
    'Node: an assertion says in the next line what it has found',
    'AssertionError [ERR_ASSERTION]: Expected values to be strictly equal: 3 !== 4',
    `node:assert:126
  throw new AssertionError(obj);
  ^

AssertionError [ERR_ASSERTION]: Expected values to be strictly equal:

3 !== 4

    at check (/srv/check.js:12:10)

Node.js v20.20.2
`,
  ],
  [
    'Python: last, after every frame, and the last of a chain',
    'RuntimeError: cannot apply entry 7',
    `INFO:root:ready
Traceback (most recent call last):
  File "/srv/store.py", line 12, in apply
    return self.values[key]
           ~~~~~~~~~~~^^^^^
KeyError: 'x'

During handling of the above exception, another exception occurred:

Traceback (most recent call last):
  File "/srv/store.py", line 40, in <module>
    main()
  File "/srv/store.py", line 14, in apply
    raise RuntimeError('cannot apply entry 7')
RuntimeError: cannot apply entry 7
`,
  ],
  [
    'Python: a syntax error has no traceback',
    "SyntaxError: '(' was never closed",
    `  File "/srv/store.py", line 3
    print((1
         ^
SyntaxError: '(' was never closed
`,
  ],
  [
    'Java: first, with the first cause of all',
    'Exception in thread "main" java.lang.IllegalStateException: cannot open the log; caused by java.io.IOException: No space left on device',
    `Exception in thread "main" java.lang.IllegalStateException: cannot open the log
\tat org.example.Store.open(Store.java:40)
\tat org.example.Main.main(Main.java:9)
Caused by: java.io.UncheckedIOException: append
\tat org.example.Log.append(Log.java:77)
\t... 2 more
Caused by: java.io.IOException: No space left on device
\tat java.base/sun.nio.ch.FileDispatcherImpl.write0(Native Method)
\t... 9 more
`,
  ],
  [
    'Java: an exception that was logged, with what was said of it',
    'ERROR [main] Invalid configuration: org.example.ConfigException: no server with the number 4',
    `2031-04-05 10:00:00,123 INFO  [main] Starting
2031-04-05 10:00:00,456 ERROR [main] Invalid configuration
org.example.ConfigException: no server with the number 4
\tat org.example.Config.parse(Config.java:198)
2031-04-05 10:00:00,457 INFO  [main] Shutting down
`,
  ],
  [
    'JavaScript: what a program says last, not an exception that it had caught and printed',
    'Error persisting data: ENOSPC: no space left on device, write',
    `RequestError: Peer connection is lost
    at Cluster.replicate (/srv/cluster.js:109:20)
    at process.processTicksAndRejections (node:internal/process/task_queues:95:5) {
  code: 503
}
connect ECONNREFUSED 10.0.0.2:2379
Error persisting data: ENOSPC: no space left on device, write
`,
  ],
  [
    'Go: before the goroutines',
    'panic: runtime error: index out of range [5] with length 3',
    `2031/04/05 10:00:00 serving
panic: runtime error: index out of range [5] with length 3

goroutine 1 [running]:
main.(*Log).Entry(...)
\t/srv/log.go:8
main.main()
\t/srv/main.go:20 +0x1d
exit status 2
`,
  ],
  [
    'Go: all that a runtime prints when every goroutine waits',
    'fatal error: all goroutines are asleep - deadlock!',
    `fatal error: all goroutines are asleep - deadlock!

${'goroutine 1 [chan receive]:\nmain.main()\n\t/srv/main.go:5 +0x2d\n\n'.repeat(200)}`,
  ],
  [
    'Rust: in the line after the place',
    'panicked at src/log.rs:7:5: index out of bounds: the len is 0 but the index is 1',
    `ready
thread 'raft' (1842) panicked at src/log.rs:7:5:
index out of bounds: the len is 0 but the index is 1
stack backtrace:
   0: rust_begin_unwind
             at /rustc/5980/library/std/src/panicking.rs:689:5
note: run with \`RUST_BACKTRACE=full\` for a verbose backtrace.
`,
  ],
  [
    'Rust before 1.73: in one line',
    "panicked at 'no such entry', src/log.rs:7:5",
    `thread 'main' panicked at 'no such entry', src/log.rs:7:5
note: run with \`RUST_BACKTRACE=1\` environment variable to display a backtrace
`,
  ],
  [
    'C++: what the exception says',
    "terminate called after throwing an instance of 'std::runtime_error': torn record at 4096",
    `ready
terminate called after throwing an instance of 'std::runtime_error'
  what():  torn record at 4096
`,
  ],
  [
    'C: an assertion',
    "store: log.c:40: append: Assertion `length > 0' failed.",
    "ready\nstore: log.c:40: append: Assertion `length > 0' failed.\n",
  ],
  [
    'a log with levels: the fatal line, though more was said',
    'FATAL:  could not open file "wal/7": No such file or directory',
    `2031-04-05 10:00:00.123 UTC [77] LOG:  starting
2031-04-05 10:00:00.125 UTC [77] ERROR:  relation "x" does not exist
2031-04-05 10:00:01.123 UTC [77] FATAL:  could not open file "wal/7": No such file or directory
2031-04-05 10:00:01.124 UTC [77] HINT:  Restore it from a backup.
${'2031-04-05 10:00:01.125 UTC [77] LOG:  shutting down\n'.repeat(30)}`,
  ],
  [
    'errors in a row: the first, because of which the others came',
    "[ERROR] Can't listen on port 3306: Address already in use",
    `2031-04-05 10:00:00 [ERROR] An old story
2031-04-05 10:00:00 [Note] Ready
2031-04-05 10:00:01 [ERROR] Can't listen on port 3306: Address already in use
2031-04-05 10:00:01 [ERROR] Is another server running?
2031-04-05 10:00:01 [ERROR] Aborting
2031-04-05 10:00:02 [Note] Shutdown complete
`,
  ],
  [
    'lines of JSON: the message and the error',
    'cannot serve: listen tcp 10.0.0.1:2380: bind: address already in use',
    `{"level":"info","ts":"2031-04-05T10:00:00Z","msg":"starting"}
{"level":"fatal","ts":"2031-04-05T10:00:01Z","msg":"cannot serve","error":"listen tcp 10.0.0.1:2380: bind: address already in use"}
{"level":"info","ts":"2031-04-05T10:00:01Z","msg":"closing"}
`,
  ],
  [
    'colours are no part of it',
    'FATAL no configuration',
    '\u001b[32mINFO\u001b[0m starting\n\u001b[31mFATAL\u001b[0m no configuration\n',
  ],
];

describe('the message of what ended a process', () => {
  test.each(LOGS)('%s', (_, message, log) => {
    const words = lastLoggedError(log)!;
    expect(words.message).toBe(message);
    expect(words.lines.length).toBeLessThan(13);
  });

  test('stands among the lines that belong to it', () => {
    const [, , log] = LOGS[0]!;
    expect(lastLoggedError(log)!.lines).toEqual([
      '/srv/store.js:41',
      '    if (entry.term < this.term) return;',
      '              ^',
      "TypeError: Cannot read properties of undefined (reading 'term')",
      '    at Log.append (/srv/store.js:41:15)',
      '    at Socket.<anonymous> (/srv/store.js:88:9)',
    ]);
  });

  test('is not what a program has survived, if it then says what it died of', () => {
    const survived =
      'ERROR:root:a request failed\nTraceback (most recent call last):\n  File "a.py", line 3\nKeyError: 1\n';
    expect(lastLoggedError(`panic: no quorum\n${survived}`)!.message).toBe('panic: no quorum');
    expect(lastLoggedError(survived)).toMatchObject({
      fatal: false,
      message: 'ERROR:root:a request failed: KeyError: 1',
    });
  });

  test('is not invented where nothing went wrong', () => {
    expect(lastLoggedError('')).toBeUndefined();
    expect(lastLoggedError('listening on 8080\n0 errors, errorless\nbye\n')).toBeUndefined();
  });
});
