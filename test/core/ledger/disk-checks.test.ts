import { expect, test } from 'vitest';
import type { DiskExposure } from '../../../src/core/ledger/disk-fault-log.ts';
import { judgeExit } from '../../../src/core/ledger/exit-judge.ts';
import { unexpectedExit } from '../../../src/worlds/servers/unexpected-exit.ts';

function excuseOf(output: string, age: number | null = 0, wasFull = false): string | undefined {
  const exit = unexpectedExit({ process: 'server', code: 134, signal: null }, `${output}\n`);
  return judgeExit(exit, { disk: { error: { text: 'EIO', age }, wasFull } })?.kind;
}

const c = (condition: string, routine = 'roll_back') =>
  `db: disk.c:88: ${routine}: Assertion \`${condition}' failed.`;
const python = (source: string, error = 'AssertionError') =>
  `Traceback (most recent call last):\n  File "/srv/db.py", line 9, in roll_back\n    ${source}\n${error}`;
const go = (message: string) =>
  `panic: ${message}\n\ngoroutine 1 [running]:\nmain.apply(0x1)\n\t/srv/wal.go:9 +0x1d`;
const rust = (message: string) =>
  `thread 'main' panicked at src/disk.rs:9:5:\n${message}\nnote: run with RUST_BACKTRACE=1`;
const rustEquals = (left: number, right: number) =>
  rust(`assertion \`left == right\` failed\n  left: ${left}\n right: ${right}`);
const unwrap = (error: string) => rust(`called \`Result::unwrap()\` on an \`Err\` value: ${error}`);
const java = (message: string, method = 'rollBack') =>
  `Exception in thread "main" java.lang.AssertionError${message}\n\tat db.Log.${method}(Log.java:9)`;
const node = (condition: string) =>
  `node:assert:400\n    throw err;\n    ^\n\nAssertionError [ERR_ASSERTION]: The expression evaluated to a falsy value:\n\n  assert(${condition})\n\n    at rollBack (/srv/db.js:9:3)\n\nNode.js v22.13.0`;
const erlang = (value: string) =>
  `{"init terminating in do_boot",{{badmatch,${value}},[{db,roll_back,1,[{file,"db.erl"},{line,9}]}]}}`;
const redis = (condition: string) =>
  `=== REDIS BUG REPORT START\n7:M # ==> aof.c:9 '${condition}' is not true`;
const LOGGED = 'ERROR cannot write: Input/output error';

test.each([
  c('length > 0'),
  c('length > 0', 'write_entry'),
  c('head == tail', 'handle_write'),
  c('r->commit_index <= r->last_index'),
  c('write_offset <= disk_size'),
  c('queue.size() == 0', 'void Log::undo(int)'),
  c('r->state == RAFT_LEADER'),
  c('node->status == LEADER'),
  c('r->io != NULL'),
  c('e != NULL'),
  c('0 && "two leaders"'),
  `${LOGGED}\n${c('length > 0')}\n${LOGGED}`,
  `${LOGGED}\nassertion failed: length > 0`,
  'Assertion failed: length > 0 (disk.c: undo: 9)',
  'F0101 00:00:01.000000 7 log.cc:9] Check failed: length > 0 (0 vs. 0)',
  "terminate called after throwing an instance of 'std::logic_error'\n  what():  the queue is empty",
  redis('listLength(clients) == 0'),
  python('assert len(self.queue) > 0'),
  python('assert queue, "the queue is empty"', 'AssertionError: the queue is empty'),
  python('assert self.log'),
  python('del pending[key]', 'KeyError: 7'),
  `${python('os.fsync(fd)', 'OSError: [Errno 5] Input/output error')}\n\nDuring handling of the above exception, another exception occurred:\n\n${python('assert length > 0')}`,
  go('tocommit(9) is out of range [lastIndex(3)]. Was the raft log corrupted, truncated, or lost?'),
  go('page 7 already freed'),
  go('sync: negative WaitGroup counter'),
  go('assertion failed: commit index went backwards'),
  rust('assertion failed: self.length > 0'),
  rust('attempt to subtract with overflow'),
  rust('internal error: entered unreachable code'),
  rustEquals(3, 4),
  unwrap('NotLeader'),
  java(''),
  java(': the queue is empty'),
  node('queue.length > 0'),
  erlang('[]'),
  'PANIC:  WAL contains references to invalid pages',
])('a disk error does not excuse %j', (output) => expect(excuseOf(output)).toBeUndefined());

test.each([
  c('fsync(fd) == 0'),
  c('rc == 0'),
  c('!err'),
  c('n == len'),
  c('k == sizeof(record)'),
  c('emit(record) == 0'),
  c('s.ok()', 'void Log::add(int)'),
  c('req->status == DB_OK'),
  c('done == total', 'write_all'),
  c('0'),
  c('0 && "cannot write the log"'),
  'F0101 00:00:01.000000 7 log.cc:9] Check failed: _s.ok() Bad status: IO error: log',
  redis('ret == C_OK'),
  python('assert os.write(out, data) == len(data)'),
  python('assert done, "sync failed"', 'AssertionError: sync failed'),
  python('assert False'),
  go('write /data/wal: input/output error'),
  go('failed to commit tx'),
  `{"level":"panic","msg":"unexpected state","error":"input/output error"}\n${go('unexpected state')}`,
  unwrap('Os { code: 5, kind: Uncategorized, message: "Input/output error" }'),
  unwrap('Error { kind: WriteZero, message: "failed to write whole buffer" }'),
  unwrap('PoisonError { .. }'),
  rust('assertion failed: out.sync_all().is_ok()'),
  rustEquals(-1, 0),
  java(': java.io.IOException: Stream Closed'),
  java('', 'writeFully'),
  node('bytesWritten === data.length'),
  erlang('{error,enospc}'),
  'PANIC:  could not fdatasync file "000000010000000000000001": Input/output error',
  'F  -  [conn1] Fatal Assertion 50853 at src/mongo/db/storage/wiredtiger/wiredtiger_util.cpp 414\n***aborting after fassert() failure',
])('a disk error excuses %j', (output) => expect(excuseOf(output)).toBe('disk-error'));

test('the check of a result is a crash unless a call has just failed', () => {
  expect([null, 20e9].map((age) => excuseOf(c('rc == 0'), age))).toEqual([undefined, undefined]);
});

test('on a full disk, two unequal lengths may be a short write', () => {
  expect(excuseOf(rustEquals(12, 40), 0, true)).toBe('disk-error');
});

test.each([
  [c('fsync(fd) == 0', 'step'), 'excused', 'excused', 'excused'],
  [go('write /data/wal: input/output error'), 'excused', 'excused', 'excused'],
  [c('save(record) == 0', 'step'), 'excused', 'doubtful', 'doubtful'],
  [c('rc == 0', 'step'), 'excused', 'doubtful', 'doubtful'],
  [c('0', 'step'), 'excused', 'doubtful', 'doubtful'],
  [c('rc == 0'), 'doubtful', 'doubtful', 'doubtful'],
  [c('got == (ssize_t) wanted', 'step'), 'doubtful', 'doubtful', 'crash'],
  [c('job->moved == size', 'step'), 'doubtful', 'doubtful', 'crash'],
  [c('r->pending == 0', 'step'), 'doubtful', 'crash', 'crash'],
  [c('length > 0', 'step'), 'crash', 'crash', 'crash'],
  [c('r->state == LEADER', 'step'), 'crash', 'crash', 'crash'],
  [go('page 7 already freed'), 'crash', 'crash', 'crash'],
])('%j is %s if immediate, %s if undecided, and %s if unrelated', (output, ...expected) => {
  const exit = unexpectedExit({ process: 'server', code: 134, signal: null }, `${output}\n`);
  const excuses = (['immediate', undefined, 'unrelated'] as const).map((reaction) =>
    judgeExit(exit, { disk: { error: { text: 'EIO', age: 0 }, reaction } }),
  );
  expect(excuses.map((excuse) => (excuse ? (excuse.isDoubtful ? 'doubtful' : 'excused') : 'crash'))).toEqual(
    expected,
  );
});

const LOGGED_FAR_UP = `java.io.IOException: Input/output error${'\n\tat db.Log.save(Log.java:9)'.repeat(40)}\nno storage\n`;
const thrown = (exception: string) => `${exception}\n\tat db.Node.init(Node.java:9)`;
const illegalState = (message: string) => thrown(`java.lang.IllegalStateException: ${message}`);
const uncaught = (exception: string) => thrown(`Exception in thread "main" java.lang.${exception}`);

test.each([
  [illegalState('Fail to init node, please see the logs to find the reason.'), 'excused'],
  [uncaught('RuntimeException: could not start the server'), 'excused'],
  [go('node failed to start'), 'excused'],
  [illegalState('cannot find entry 7'), 'doubtful'],
  [uncaught('RuntimeException: the node is unavailable'), 'doubtful'],
  [uncaught('AssertionError: failed to start'), 'doubtful'],
  [illegalState('two leaders in term 3'), 'crash'],
  [illegalState('cannot advance: index > last'), 'crash'],
  [uncaught('NullPointerException: cannot start'), 'crash'],
])('after a logged disk error, %j is %s', (stop, expected) => {
  const judge = (output: string, exposure: DiskExposure = {}) => {
    const exit = unexpectedExit({ process: 'server', code: 1, signal: null }, `${output}\n`);
    const excuse = judgeExit(exit, { disk: { error: { text: 'EIO', age: 0 }, ...exposure } });
    return excuse ? (excuse.isDoubtful ? 'doubtful' : 'excused') : 'crash';
  };
  expect(judge(LOGGED_FAR_UP + stop)).toBe(expected);
  expect([
    judge(stop),
    judge(LOGGED_FAR_UP + 'INFO served\n'.repeat(40) + stop),
    judge(LOGGED_FAR_UP + stop, { reaction: 'unrelated' }),
    judge(LOGGED_FAR_UP + stop, { error: { text: 'EIO', age: 20e9 } }),
  ]).toEqual(Array(4).fill('crash'));
});
