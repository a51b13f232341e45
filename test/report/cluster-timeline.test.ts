import { gzipSync } from 'node:zlib';
import { Chalk } from 'chalk';
import { expect, test } from 'vitest';
import { crashes } from '../../checkers/any-run/crashes.ts';
import { NodeAssertions } from '../../checkers/any-run/node-assertions.ts';
import { stuckPrograms } from '../../checkers/any-run/stuck.ts';
import { type ClusterFacts, DEFAULT_BUDGET, type Verdict } from '../../checkers/checker.ts';
import { setFull } from '../../checkers/sets/set-full.ts';
import { historyOf } from '../../histories/builder.ts';
import type { History } from '../../histories/history.ts';
import type { OpEvent } from '../../histories/op.ts';
import { LIVELOCK, STUCK, UNRECOVERED } from '../../histories/stuck-events.ts';
import type { Outcome } from '../../src/core/spec/outcome.ts';
import { resolveSpec } from '../../src/core/spec/resolve.ts';
import { foldLog } from '../../src/core/text/fold-log.ts';
import { causesOf } from '../../src/findings/causes-of.ts';
import { timelineOf } from '../../src/report/cluster-timeline/timeline.ts';
import { formatJudgement } from '../../src/report/judgement.ts';
import { lostWriteOf } from '../../src/report/lost-write.ts';
import { summarizeVerdicts } from '../../src/report/record/judged.ts';
import { timelineText } from '../../src/report/timeline-text.ts';
import { Observations } from '../../src/report/trail/observations.ts';
import { trailOf } from '../../src/report/trail/trail.ts';
import { ClusterRecorder } from '../../src/run/perform/cluster-recorder.ts';
import { runSpec } from '../../src/run/perform/run-spec.ts';
import { registry } from '../../src/run/registry.ts';
import { ValuePattern } from '../../src/worlds/sim/trace/value-pattern.ts';

const OPTIONS = { budget: DEFAULT_BUDGET };
const NODES = ['n1', 'n2', 'n3'];
const ns = (seconds: number) => Math.round(seconds * 1e9);

const op = (at: number, f: string, value: unknown, result = value, type: 'ok' | 'info' = 'ok'): OpEvent[] => [
  { time: ns(at), process: Math.floor(at), type: 'invoke', f, value, node: 'n2' },
  { time: ns(at + 0.01), process: Math.floor(at), type, f, value: result, node: 'n2' },
];
const fault = (at: number, f: string, value: object | null = null): OpEvent[] => [
  { time: ns(at), process: 'nemesis', type: 'invoke', f, value },
  { time: ns(at), process: 'nemesis', type: 'info', f, value: null },
];
const isolate = (at: number, node: string) => {
  const others = NODES.filter((other) => other !== node);
  const grudge = { [node]: others, ...Object.fromEntries(others.map((other) => [other, [node]])) };
  return [...fault(at, 'network/cut', { grudge }), ...fault(at + 0.9, 'network/heal', { grudge })];
};
const kill = (at: number, f = 'process/kill') => [
  ...fault(at, f, { node: 'n2' }),
  ...fault(at + 0.5, 'process/start', { node: 'n2' }),
];
const event = (at: number, f: string, value: object, error?: string): OpEvent[] => [
  { time: ns(at), process: 'nemesis', type: 'info', f, value, node: 'n2', error },
];
const merged = (...events: OpEvent[][]) => historyOf(events.flat().sort((a, b) => a.time - b.time));

/** Twenty leaders in a row are isolated, on slow links and disks. */
const leaders = Array.from({ length: 20 }, (_, i) => ({
  node: NODES[i % 3]!,
  begin: ns(i + 0.1),
  end: ns(i + 1.05),
}));
const CHURN = [
  fault(0, 'network/shape', {
    links: NODES.flatMap((a) => NODES.filter((b) => a !== b).map((b) => [a, b])),
    policy: { latency: { base: ns(0.01), tail: 0 } },
  }),
  ...NODES.map((node) => fault(0, 'disk/slow', { node, fsync: ns(0.01) })),
  ...leaders.map(({ node }, i) => isolate(i + 0.4, node)),
  // This partition is healed at once, so no timeline shows it.
  isolate(0, 'n1').map((step) => ({ ...step, time: ns(9.35) })),
  fault(21, 'heal'),
].flat();

function expectReport(name: string, verdict: Verdict, history: History, cluster: ClusterFacts) {
  const judged = summarizeVerdicts([{ ...verdict, cluster }], history);
  const text = formatJudgement(judged, { paint: new Chalk({ level: 0 }), width: 100 });
  return expect(`${text}\n`).toMatchFileSnapshot(`cluster-reports/${name}.txt`);
}

test('a disagreement ends the timeline, and lasting slowdowns take one line', async () => {
  const checker = new NodeAssertions();
  for (const [node, at, value] of [
    ['n1', 9.2, '51c0'],
    ['n2', 11.35, 'a7a3'],
  ] as const)
    checker.observe({ form: 'agree', name: 'applied' }, { node, time: ns(at), key: '9', value });
  await expectReport('disagreement', checker.verdicts()[0]!, merged(CHURN), { nodes: 3, leaders });
});

test('consecutive partitions that healed before the evidence are folded, and a long fault is wrapped', async () => {
  const history = merged(
    kill(0.2),
    ...[1, 2, 3, 4, 5].map((at) => isolate(at, 'n1')),
    op(5.5, 'add', 3),
    fault(6, 'members/leave', { node: 'n3', via: 'n1', overlaps: true, keepsRunning: true, on: 'response' }),
    op(7, 'read', null, []),
  );
  await expectReport('healed', setFull().check(history, OPTIONS), history, { nodes: 3, leaders: [] });
});

test('a loss shows the faults around its write, and ends at the first read that missed it', async () => {
  const history = merged(CHURN, op(4.5, 'add', 3), op(15, 'read', null, []), op(22, 'read', null, []));
  await expectReport('loss', setFull().check(history, OPTIONS), history, { nodes: 3, leaders });
});

test('a value that returns before its loss shows the faults before its first miss', async () => {
  const reads = [op(7, 'read', null, []), op(15, 'read', null, [3]), op(22, 'read', null, [])];
  const history = merged(CHURN, op(4.5, 'add', 3), ...reads);
  await expectReport('returned', setFull().check(history, OPTIONS), history, { nodes: 3, leaders });
});

test('a stuck node shows the first fault after its last success, and its folded log', async () => {
  const kills = Array.from({ length: 12 }, (_, i) => kill(2.66 + 3 * i));
  const history = merged(
    op(2, 'add', 1),
    ...kills,
    event(160, STUCK, { waited: ns(120), probe: 'not ready', lines: [] }),
  );
  const log = [
    'Failed to read the header',
    ...[...'abcdefghij'].map((name) => `loaded ${name}`),
    'retry 1',
    'retry 2',
  ];
  const logs = { n1: ['fine'], n2: foldLog(log.join('\n')) };
  await expectReport('stuck', stuckPrograms(history)[0]!, history, { nodes: 2, leaders: [], logs });
});

test('an outage shows the logs of the nodes that failed or were hit first', () => {
  const history = merged(
    fault(1, 'process/pause', { node: 'n4' }),
    fault(2, 'disk/lose-unsynced', { node: 'n5' }),
    event(3, 'process/exit', { process: 'store', code: 1 }, 'The log has a gap.'),
  );
  const logs = Object.fromEntries(['n1', 'n2', 'n3', 'n4', 'n5'].map((node) => [node, ['a line']]));
  const anomaly = { kind: 'never-recovered', message: '', ops: [] };
  expect(Object.keys(timelineOf(anomaly, history, { nodes: 5, leaders: [], logs })!.logs)).toEqual([
    'n2',
    'n5',
    'n4',
  ]);
});

test('a permanent kill has no end', async () => {
  const exit = event(3, 'process/exit', { process: 'store', code: 1 }, 'The log has a gap.');
  const history = merged(fault(1, 'process/kill', { node: 'n1', forever: true }), fault(2, 'heal'), exit);
  await expectReport('crash', crashes().check(history, OPTIONS), history, {
    nodes: 3,
    leaders: leaders.slice(0, 2),
  });
});

test('partitions end with their first healed link, leaders with their power loss, and removals have no end', async () => {
  const history = merged(
    isolate(1, 'n1').slice(0, 2),
    isolate(2, 'n3').slice(0, 2),
    fault(2.1, 'network/heal', { grudge: { n1: ['n2'], n2: ['n1'] } }),
    fault(3, 'network/heal', { grudge: { n1: ['n3'], n3: ['n1'] } }),
    fault(4, 'network/heal', { grudge: { n2: ['n3'], n3: ['n2'] } }),
    fault(5, 'disk/lose-unsynced', { node: 'n1', fate: 'lost' }),
    fault(6, 'members/leave', { node: 'n2', via: 'n3', overlaps: true, keepsRunning: true }),
    fault(7, 'members/join', { node: 'n2' }),
    fault(8, 'disk/eio', { node: 'n2', probability: 1 }),
    fault(8.1, 'network/shape', {
      links: [
        ['n1', 'n2'],
        ['n2', 'n1'],
      ],
      policy: { loss: 0.5 },
    }),
    fault(8.2, 'network/unshape', { links: [['n1', 'n2']] }),
  );
  const checker = new NodeAssertions();
  for (const [node, at] of [
    ['n1', 0.1],
    ['n2', 8.5],
  ] as const)
    checker.observe({ form: 'agree', name: 'applied' }, { node, time: ns(at), key: '9', value: node });
  await expectReport('durations', checker.verdicts()[0]!, history, {
    nodes: 3,
    leaders: [{ node: 'n1', begin: ns(0.5), end: ns(8) }],
  });
});

test('a stale read ends the timeline, and a pause or an exit ends a leadership', async () => {
  const history = merged(
    op(1, 'add', 3),
    fault(2, 'process/pause', { node: 'n1' }),
    fault(3, 'process/resume', { node: 'n1' }),
    event(4, 'process/exit', { process: 'store', code: 1 }),
    kill(5).map((step) => ({ ...step, time: ns(5) })),
    fault(6, 'heal'),
    op(7, 'read', null, []),
    op(8, 'read', null, []),
    op(9, 'read', null, [3]),
  );
  await expectReport('stale', setFull({ linearizable: true }).check(history, OPTIONS), history, {
    nodes: 3,
    leaders: [
      { node: 'n1', begin: ns(0.5), end: ns(2.8) },
      { node: 'n2', begin: ns(2.8), end: ns(4.5) },
      { node: 'n3', begin: ns(4.5) },
    ],
  });
});

test('logged elections give leaders their terms, but not across a restart', async () => {
  const checker = new NodeAssertions();
  for (const [node, at, key] of [
    ['n2', 1, '1'],
    ['n2', 4, '2'],
    ['n1', 7, '2'],
  ] as const)
    checker.observe({ form: 'agree', name: 'leader of term' }, { node, time: ns(at), key });
  const history = merged(op(1.5, 'add', 1, 1, 'info'), op(2, 'add', 2, 2, 'info'), kill(5));
  await expectReport('terms', checker.verdicts()[0]!, history, {
    nodes: 3,
    leaders: [
      { node: 'n2', begin: ns(1.2), end: ns(3) },
      { node: 'n2', begin: ns(6) },
    ],
    elections: checker.elections,
  });
});

test('a cluster of actors has a timeline with its leaders', async () => {
  const spec = { system: 'raft', bugs: ['stale-leader-read'], timeLimit: ns(8), seed: 6 };
  const { outcome, history } = await runSpec(resolveSpec(spec, registry));
  const verdict = outcome.verdicts.find(({ valid }) => valid === false)!;
  await expectReport('actors', verdict, history, verdict.cluster!);
});

test('the text of a short run names the partition that a partial heal ends', () => {
  const style = { paint: new Chalk({ level: 0 }), width: 100 };
  expect(timelineText(merged(isolate(1, 'n1')), style)).toContain('a partition ends: n1 | n2 n3');
});

test('a livelock keeps the output since the last start', () => {
  const recorder = new ClusterRecorder();
  recorder.noteOutput('n2', 'before the restart\n');
  recorder.noteStart('n2', 0);
  recorder.noteOutput('n2', 'installing snapshot\n');
  expect(recorder.livelockLogs).toBeUndefined();
  recorder.onEvent(merged(event(1, LIVELOCK, {})).op(0));
  expect(recorder.livelockLogs).toEqual({ 'n2/since-last-start.log': 'installing snapshot\n' });
});

test('only lines that are identical apart from timestamps count as repeats', () => {
  const log = [
    '[10:00:01] retry 1',
    '[10:00:02] retry 1',
    'applied 3 61dd',
    'applied 4 fa07',
    'applied 4 fa07',
  ];
  expect(foldLog(log.join('\n'))).toEqual([
    '2 times: [10:00:02] retry 1',
    '3 similar lines, the last: applied 4 fa07',
  ]);
});

test.each(['G0-realtime', 'lost-write'])('the trail of a %s follows the key of the violation', (kind) => {
  const reads = [
    ['r', 'a', []],
    ['r', 'b', []],
  ];
  const history = merged(
    op(1, 'txn', [
      ['append', 'a', 100],
      ['append', 'b', 7],
    ]),
    op(2, 'txn', reads),
  );
  expect(lostWriteOf({ kind, message: '', ops: [1, 3], keys: ['b'] }, history)).toMatchObject({
    key: 'b',
    value: '7',
  });
});

test('the trail does not call a timeout a response', () => {
  const history = merged(op(1, 'add', 3, 3, 'info'), op(2, 'read', null, []));
  const lost = lostWriteOf({ kind: 'lost', message: '', ops: [1, 3] }, history)!;
  expect(trailOf(lost, new Observations(), history)!.steps[0]!.text).toContain('without an acknowledgement');
});

test('the trail finds a short value in a binary record, but not in compressed data', () => {
  const compressed = gzipSync(Array.from({ length: 999 }, (_, i) => i ** 3).join()).toString('latin1');
  expect(compressed).toContain('3');
  expect(new ValuePattern('3').find(compressed, true)).toBeUndefined();
  expect(new ValuePattern('3').find(`${'\0'.repeat(40)}set3\x9f\xe2`, true)).toEqual([43, 44]);
});

test('an aimed fault is listed when it struck, and a stalled thread ends no leadership', async () => {
  const aimed = (at: number, f: string, value: object, outcome: string): OpEvent[] => [
    { time: ns(at), process: 'nemesis', type: 'invoke', f, value },
    { time: ns(at + 0.5), process: 'nemesis', type: 'info', f, value: outcome },
  ];
  const history = merged(
    aimed(0.2, 'process/pause', { node: 'n1', site: 'fsync log' }, 'stalled'),
    aimed(2, 'process/kill', { node: 'n2', on: 'response', within: ns(2) }, 'killed'),
    op(2.3, 'add', 3),
    op(5, 'read', null, []),
  );
  await expectReport('aimed', setFull().check(history, OPTIONS), history, {
    nodes: 3,
    leaders: leaders.slice(0, 1),
  });
});

test('a failure to recover keeps its error, so that a known finding covers no other', () => {
  const etcd = resolveSpec({ system: 'etcd', seed: 1 }, registry);
  const outage = {
    operations: ['add'],
    attempts: 9,
    waited: ns(120),
    error: 'transfer 7 in progress',
    lines: [],
  };
  const history = merged(event(130, UNRECOVERED, outage));
  const outcome = { spec: etcd.spec, verdicts: stuckPrograms(history) } as unknown as Outcome;
  expect(causesOf(etcd, outcome, history)[0]!.variants).toMatchObject([{ error: 'transfer # in progress' }]);
});
