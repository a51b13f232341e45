import { expect, test } from 'vitest';
import { crashes, watchCrashLoops } from '../../../checkers/any-run/crashes.ts';
import { DEFAULT_BUDGET } from '../../../checkers/checker.ts';
import { historyOf } from '../../../histories/builder.ts';
import type { Op, OpEvent } from '../../../histories/op.ts';
import type { Fault } from '../../../src/core/faults/fault.ts';
import { DiskFaultLog } from '../../../src/core/ledger/disk-fault-log.ts';
import { withDurabilityHints } from '../../../src/core/spec/hints.ts';
import { summaryOf, symptomKeyOf } from '../../../src/findings/symptom.ts';

const noticed = (f: string, node: string, value: unknown, error?: string): OpEvent => ({
  time: 0,
  process: 'nemesis',
  type: 'info',
  f,
  node,
  value,
  ...(error === undefined ? {} : { error }),
});

const crash = (node: string, error: string, at = 'shop.ts:3:7', more = {}): OpEvent =>
  noticed('process/crash', node, { at, stack: [`Shop.sell (${at})`], ...more }, error);

const check = (...events: OpEvent[]) => crashes().check(historyOf(events), { budget: DEFAULT_BUDGET });

test('crashes by one mistake are one anomaly, with how often each node had it, where, and the stack', () => {
  const verdict = check(
    crash('n2', 'TypeError: no seat 17'),
    crash('n1', 'TypeError: no seat 4'),
    crash('n2', 'TypeError: no seat 9'),
    crash('n1', 'RangeError: too far', 'shop.ts:8:1'),
  );
  expect(verdict.valid).toBe(false);
  expect(verdict.anomalies).toMatchObject([
    {
      kind: 'crashed',
      error: 'TypeError: no seat 17',
      at: 'shop.ts:3:7',
      message: 'n1 crashed once, n2 2 times: TypeError: no seat 17 at shop.ts:3:7',
      ops: [0],
      stack: ['at Shop.sell (shop.ts:3:7)'],
    },
    expect.objectContaining({ message: 'n1 crashed once: RangeError: too far at shop.ts:8:1', ops: [3] }),
  ]);
  expect(verdict.counts).toMatchObject({ crashed: 4 });
});

test('deliberate stops and excused exits are listed in the notes', () => {
  const verdict = check(
    noticed('process/stop', 'n1', 'the log is damaged'),
    crash('n2', 'DiskError: ENOSPC', 'shop.ts:3:7', { expected: 'ENOSPC' }),
    noticed('process/exit', 'n3', { process: 'db', code: 1, expected: 'its disk fails' }, 'PANIC'),
  );
  expect(verdict).toMatchObject({
    valid: true,
    notes: [
      'excused, since ENOSPC: n2 exited once: DiskError: ENOSPC at shop.ts:3:7',
      'excused, since its disk fails: n3 exited once: db: PANIC',
      'n1 stopped once: the log is damaged',
    ],
    counts: { crashed: 0, stopped: 1, expected: 2 },
  });
});

test('a server that exits by itself has crashed, and its log says of what', () => {
  const log = ['/srv/api.js:5', 'Error: no database', '    at main (/srv/api.js:5:9)'];
  const verdict = check(
    noticed('process/exit', 'n1', { process: 'api', code: 1, signal: null, log }, 'Error: no database'),
    noticed('process/exit', 'n1', { process: 'api', signal: 'SIGSEGV', log: [] }, 'was ended by SIGSEGV'),
  );
  expect(verdict.anomalies.map(({ message }) => message)).toEqual([
    'n1 crashed once: api: Error: no database',
    'n1 crashed once: api: was ended by SIGSEGV',
  ]);
  expect(verdict.anomalies[0]!.stack).toEqual(log);
});

test('a run that ends at the first violation ends at the first crash', () => {
  const online = crashes().online!();
  const [stop, first] = historyOf([noticed('process/stop', 'n1', 'why'), crash('n1', 'Error: x')]);
  expect(online.observe(stop!)).toBeNull();
  expect(online.observe(first!)).toMatchObject({ kind: 'crashed', ops: [1] });
});

test('whoever throws on purpose learns of the call that is no crash; a mistake in the code gets no such hint', () => {
  const notes = (error: string) =>
    crashes({ stop: 'context.stop(reason)' }).check(historyOf([crash('n1', error)]), {
      budget: DEFAULT_BUDGET,
    }).notes;
  expect(notes('Error: the log is damaged')).toEqual([expect.stringContaining('context.stop(reason)')]);
  expect(notes('TypeError: x is not a function')).toEqual([]);
});

test('three quick crashes of one node with one cause are a crash loop', () => {
  const loopAt = (...events: OpEvent[]) => {
    const watch = watchCrashLoops();
    return events.findIndex((event, index) => watch.observe({ ...event, index } as Op) !== null);
  };
  const same = (node: string, seat: number) => crash(node, `TypeError: no seat ${seat}`);
  expect(loopAt(same('n1', 1), same('n2', 1), same('n1', 2), same('n1', 3))).toBe(3);
  expect(loopAt(same('n1', 1), same('n1', 2), crash('n1', 'RangeError'), same('n1', 3))).toBe(-1);
  expect(loopAt(same('n1', 1), same('n1', 2), { ...same('n1', 3), time: 60e9 })).toBe(-1);
  const expected = crash('n1', 'EIO', 'shop.ts:3:7', { expected: 'a disk fault' });
  expect(loopAt(expected, expected, expected)).toBe(-1);
});

test('in a history of release 0.4.0, a disk error excuses a deliberate panic, but not a programming error', () => {
  const isValid = (fault: Fault, error: string, end = {}) => {
    const log = new DiskFaultLog(() => 0);
    log.inject(fault);
    return check(
      noticed(
        'process/exit',
        'n1',
        { process: 'db', code: 2, expected: log.of('n1').error?.text ?? log.of('n1').damage, ...end },
        error,
      ),
    ).valid;
  };
  const nilPointer = 'panic: runtime error: invalid memory address or nil pointer dereference';
  const eio = { kind: 'disk/eio', node: 'n1', probability: 1 } as const;
  expect(isValid(eio, 'panic: failed to commit: input/output error')).toBe(true);
  expect(isValid(eio, nilPointer)).toBe(false);
  expect(isValid({ kind: 'disk/enospc', node: 'n1' }, nilPointer)).toBe(false);
  expect(isValid(eio, 'writing the log', { code: null, signal: 'SIGSEGV' })).toBe(false);
  expect(isValid(eio, 'writing the log', { code: 139 })).toBe(false);
  for (const line of ['#  SIGSEGV (0xb) at pc=0x7f3a, pid=7, tid=9', '[ERROR] mysqld got signal 11 ;'])
    expect(isValid(eio, 'a fatal error', { log: [line] })).toBe(false);
  expect(isValid(eio, 'a fatal error', { log: ['[ERROR] mysqld got signal 6 ;'] })).toBe(true);
  // An I/O error in a mapped file raises SIGBUS, and a deliberate panic SIGABRT.
  for (const signal of ['SIGBUS', 'SIGABRT']) expect(isValid(eio, 'EIO', { code: null, signal })).toBe(true);
  expect(isValid(eio, 'Exception in thread "main" java.lang.NullPointerException')).toBe(false);
  expect(isValid(eio, 'Exception in thread "main" java.io.IOException: Input/output error')).toBe(true);
  expect(isValid({ kind: 'disk/bit-flip', node: 'n1' } as Fault, nilPointer)).toBe(true);
});

const exitWith = (error: string) => noticed('process/exit', 'n1', { process: 'db', code: 1 }, error);

test.each([
  ['    2026-01-05T09:00:05.474Z [ERROR] bad ID', '[ERROR] bad ID', '    # [ERROR] bad ID'],
  ['[2026-01-05T09:00:05+01:00] bad ID', 'bad ID', '[#] bad ID'],
  ['expiry: 2026-01-05T09:00:05Z is over', 'expiry: 2026-01-05T09:00:05Z is over', 'expiry: # is over'],
])(
  'the title of a crash omits a leading timestamp, and its identity does not: %s',
  (line, title, identity) => {
    const verdict = check(exitWith(line));
    const anomaly = verdict.anomalies[0]!;
    const key = symptomKeyOf(anomaly, verdict);
    expect(key).toBe(`crashed db: ${identity}`);
    expect(anomaly.message).toBe(`n1 crashed once: db: ${title}`);
    expect(summaryOf({ key, anomalies: [anomaly] }, anomaly).summary).toBe(`db: ${title}`);
  },
);

test('a damaged file that a crash names replaces the hints about other files', () => {
  const fault = { time: 0, process: 'nemesis', f: 'disk/lose-unsynced' } as const;
  const lost = ['/d/node-id', '/d/version', '/d/snapshot'].map((file) => ({ file, ranges: [] }));
  const powerLoss = (node: string): OpEvent[] => [
    { ...fault, type: 'invoke', value: { node } },
    { ...fault, type: 'info', value: { lost } },
  ];
  const other = ['hint: /d/snapshot'];
  const notes = (...events: OpEvent[]) => withDurabilityHints([check(...events)], other)[0]!.notes;
  const about = (file: string) => [expect.stringContaining(`n1 lost unsynced changes of ${file} `)];
  const badId = exitWith('version 2: invalid node ID');
  expect(notes(...powerLoss('n1'), badId)).toEqual(about('/d/node-id'));
  expect(notes(noticed('power/lost', 'n1', { lost }), badId)).toEqual(about('/d/node-id'));
  expect(notes(...powerLoss('n1'), exitWith('/d/snapshot: EOF'))).toEqual([
    ...about('/d/snapshot'),
    ...other,
  ]);
  expect(notes(...powerLoss('n1'), exitWith('index out of range'))).toEqual(other);
  expect(notes(...powerLoss('n2'), badId)).toEqual(other);
  expect(notes(badId, ...powerLoss('n1'))).toEqual(other);
});

const exit = (error: string, code = 1): OpEvent =>
  noticed('process/exit', 'n1', { process: 'db', code }, error);
const [FIRST, AGAIN, RESTART] = [
  exit('bad slot'),
  exit('bad config'),
  noticed('process/restart', 'n1', null),
];
const pair = (process: OpEvent['process'], f: string, type: OpEvent['type']): OpEvent[] =>
  (['invoke', type] as const).map((type) => ({
    time: 0,
    process,
    type,
    f,
    node: 'n1',
    value: { node: 'n1' },
  }));

test('the first crash comes first, with the failed restarts as its consequence', () => {
  const { anomalies, notes } = check(FIRST, ...pair(0, 'read', 'ok'), RESTART, AGAIN, RESTART, AGAIN);
  expect(anomalies).toMatchObject([{ error: 'db: bad slot' }, { times: 2, restartAfter: 0 }]);
  expect(notes).toEqual(['then the restarts failed: n1 crashed 2 times: db: bad config']);
});

test.each([
  ['the node has served a request', [RESTART, ...pair(0, 'read', 'ok'), AGAIN, AGAIN]],
  ['a fault has hit the node', [...pair('nemesis', 'disk/lose-unsynced', 'info'), AGAIN, AGAIN]],
  ['it happens once', [AGAIN]],
  ['the first crash recurs', [AGAIN, AGAIN, FIRST]],
  ['another node has it too', [AGAIN, AGAIN, { ...AGAIN, node: 'n2' }]],
])('a later crash is no failed restart if %s', (_, events) => {
  expect(check(FIRST, ...events).notes).toEqual([expect.stringMatching(/^another crash: .*bad config$/)]);
});

test('a fault that hits a node while it is down does not separate its crash from the failed restarts', () => {
  const { anomalies } = check(FIRST, ...pair('nemesis', 'disk/eio', 'info'), RESTART, AGAIN, RESTART, AGAIN);
  expect(anomalies[1]).toMatchObject({ restartAfter: 0 });
});

test('a crash with the exit code 0 says so', () => {
  expect(check(exit('bad slot', 0)).anomalies[0]!.message).toBe(
    'n1 crashed once: db exited with code 0: bad slot',
  );
});
