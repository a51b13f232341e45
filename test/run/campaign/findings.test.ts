import { readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import type { Anomaly } from '../../../checkers/checker.ts';
import { HistoryBuilder } from '../../../histories/builder.ts';
import type { Outcome } from '../../../src/core/spec/outcome.ts';
import { resolveSpec } from '../../../src/core/spec/resolve.ts';
import type { RunSummary } from '../../../src/run/campaign/chunk.ts';
import { type Cause, causesOf } from '../../../src/run/campaign/findings/causes.ts';
import { causesFromSummary, Findings } from '../../../src/run/campaign/findings/findings.ts';
import {
  type KnownFinding,
  readKnownFindings,
  withKnownFindings,
} from '../../../src/run/campaign/findings/known-findings.ts';
import { ReductionQueue } from '../../../src/run/campaign/findings/reduction-queue.ts';
import { normalized } from '../../../src/run/campaign/findings/symptoms.ts';
import { registry } from '../../../src/run/registry.ts';
import { temporaryFolder } from '../../histories/temporary.ts';

const temporary = temporaryFolder();
const testOf = (system: string, systemParameters = {}) =>
  resolveSpec({ system, systemParameters, seed: 1 }, registry);
const ETCD = testOf('etcd');
const [KILL, POWER_LOSS, CUT, PAUSE, EIO] = [
  'process/kill',
  'disk/lose-unsynced',
  'network/cut',
  'process/pause',
  'disk/eio',
];

/** The causes of a run with these faults, followed by these anomalies. */
function causes(
  faults: readonly string[],
  anomalies: readonly (string | Partial<Anomaly>)[],
  resolved = ETCD,
  lostFiles: readonly string[] = [],
): Cause[] {
  const builder = new HistoryBuilder();
  const loss = { lost: lostFiles.map((file) => ({ file, ranges: [[0, 8]] })) };
  for (const [time, f] of faults.entries())
    for (const type of ['invoke', 'info'] as const)
      builder.append({
        time,
        process: 'nemesis',
        type,
        f,
        value: type === 'info' && f === POWER_LOSS ? loss : { node: 'n1' },
      });
  const all = anomalies.map((one) => ({
    message: 'a message',
    ops: [],
    ...(typeof one === 'string' ? { kind: one } : one),
  }));
  const verdicts = [{ checker: 'any', valid: false, anomalies: all }];
  return causesOf(resolved, { spec: resolved.spec, verdicts } as unknown as Outcome, builder.build());
}

const idOf = (...args: Parameters<typeof causes>) => causes(...args)[0]!.id;

function findingsOf(runs: readonly (readonly Cause[])[], known?: readonly KnownFinding[]): Findings {
  const findings = new Findings(known);
  for (const [seed, causes] of runs.entries())
    findings.add({ cell: 'c', seed, valid: false, events: 100 - seed } as RunSummary, ETCD.spec, causes);
  return findings;
}

const statuses = ({ all }: Findings) =>
  all.map(({ status, kinds, count }) => `${status} ${kinds[0]} ${count}`).sort();

describe('IDs', () => {
  test('are the same in every release, since users commit them', () => {
    expect([
      idOf([POWER_LOSS], ['lost']),
      idOf([CUT], ['stale-read']),
      idOf([], [{ kind: 'watch-gap', subtype: 'deletion' }]),
    ]).toMatchInlineSnapshot(`
      [
        "b69e631b",
        "4a1d678a",
        "e5956847",
      ]
    `);
  });

  test('ignore the workload, the wording, the version, and which fault delayed messages', () => {
    const id = idOf([CUT], ['lost']);
    expect(idOf([PAUSE, CUT], [{ kind: 'stale-read', message: 'other words', loss: 'gone' }])).toBe(id);
    expect(idOf([CUT], ['lost'], testOf('etcd', { version: '/opt/etcd' }))).toBe(id);
    expect(idOf([KILL, POWER_LOSS, CUT], ['lost'])).toBe(idOf([POWER_LOSS], ['lost']));
  });

  test('differ by symptom, subtype, destructive fault and configuration', () => {
    const ids = [
      ...[[], [CUT], [KILL], [POWER_LOSS], [POWER_LOSS, EIO]].map((faults) => idOf(faults, ['lost'])),
      idOf([CUT], ['stale-read']),
      ...['write', 'deletion'].map((subtype) => idOf([], [{ kind: 'watch-gap', subtype }])),
      idOf([], ['lost'], testOf('etcd', { settings: 'unsafe-no-fsync=true' })),
    ];
    expect(new Set(ids).size).toBe(ids.length);
  });

  test('differ by the file that lost bytes, but not by its directory or number', () => {
    const losing = (file: string) => idOf([POWER_LOSS], ['lost'], ETCD, [file]);
    expect(losing('/a/wal/0000000000000001-00000000000000af.wal')).toBe(losing('b/7.wal'));
    expect(
      new Set([losing('7.wal'), losing('7.snap'), losing('db'), idOf([POWER_LOSS], ['lost'])]).size,
    ).toBe(4);
  });

  test('of crashes ignore directories, addresses, times and counts', () => {
    const crash = (directory: string, n: number) =>
      normalized(
        `2026-01-05T09:00:0${n}Z panic: page ${n} at 0xc00${n}af is free at ${directory}/db.go:${n}`,
      );
    expect(crash('/home/ann/src', 1)).toBe(crash('../ci/build-7', 22));
    expect(crash('/a', 1)).toBe('# panic: page # at # is free at db.go:#');
  });
});

describe('grouping', () => {
  test('a reduction merges a cause into the finding whose faults it needs', () => {
    const [partition, kill] = [causes([CUT], ['stale-read']), causes([CUT, KILL], ['stale-read'])];
    const findings = findingsOf([partition, kill]);
    expect(findings.all).toHaveLength(2);
    findings.addReduction(kill[0]!.id, { cause: partition[0], run: 'small', events: 1 });
    expect(findings.all).toMatchObject([
      {
        id: partition[0]!.id,
        count: 2,
        needs: ['partition'],
        isReduced: true,
        smallest: 'small',
        also: [kill[0]!.id],
      },
    ]);
  });

  test('an unreduced cause joins a reduced finding that needs some of its destructive faults', () => {
    const [narrow, wide] = [causes([POWER_LOSS], ['lost']), causes([POWER_LOSS, EIO], ['lost'])];
    const findings = findingsOf([narrow, wide]);
    findings.addReduction(narrow[0]!.id, { cause: narrow[0], events: 1 });
    expect(statuses(findings)).toEqual(['new lost 2']);
    findings.addReduction(wide[0]!.id, { cause: wide[0], events: 1 });
    expect(statuses(findings)).toEqual(['new lost 1', 'new lost 1']);
  });

  test('consequences belong to their cause, and independent anomalies do not', () => {
    const findings = findingsOf([causes([KILL], ['watch-gap', 'lost', 'stale-read', 'mutual-exclusion'])]);
    expect(findings.all.map(({ kinds }) => kinds).sort()).toEqual([
      ['lost', 'stale-read', 'watch-gap'],
      ['mutual-exclusion'],
    ]);
  });
});

describe('a known finding hides', () => {
  const known = [{ id: idOf([KILL], ['lost']), reason: 'tracked' }];

  test('no other anomaly of its run, and no consequence that its entry does not list', () => {
    const run = causes([KILL], ['lost', 'mutual-exclusion', 'watch-gap']);
    expect(statuses(findingsOf([run], known))).toEqual([
      'known lost 1',
      'new mutual-exclusion 1',
      'new watch-gap 1',
    ]);
    const listed = [{ ...known[0]!, also: [run[2]!.id] }];
    expect(statuses(findingsOf([run], listed))).toEqual(['known lost 1', 'new mutual-exclusion 1']);
  });

  test.each([
    ['fault', causes([POWER_LOSS, EIO], ['lost'], ETCD, ['1.wal'])],
    ['lost file', causes([POWER_LOSS], ['lost'], ETCD, ['1.wal', 'db'])],
  ])('no run with a further %s, until a reduction shows that it is not needed', (_, wide) => {
    const narrow = causes([POWER_LOSS], ['lost'], ETCD, ['1.wal']);
    const other = causes([POWER_LOSS, 'clock/step'], ['lost'], ETCD, ['1.wal']);
    const findings = findingsOf([other, wide], [{ id: narrow[0]!.id, reason: 'tracked' }]);
    findings.addReduction(other[0]!.id, { cause: narrow[0], events: 1 });
    expect(statuses(findings)).toEqual(['known lost 1', 'new lost 1']);
    findings.addReduction(wide[0]!.id, { cause: narrow[0], events: 1 });
    expect(statuses(findings)).toEqual(['known lost 2']);
  });

  test('no other reason for an unknown verdict', () => {
    const kinds = ['unknown: no read', 'unknown: key 1 is too hard', 'unknown: key 2 is too hard'];
    const line = { cell: 'c', seed: 1, valid: 'unknown', events: 1, kinds } as unknown as RunSummary;
    const run = causesFromSummary(line, ETCD.spec, false);
    const findings = new Findings([{ id: run[0]!.id, reason: 'tracked' }]);
    findings.add(line, ETCD.spec, run);
    expect(statuses(findings)).toEqual([`known ${kinds[0]} 1`, `new ${kinds[1]} 1`]);
  });

  test('no run with the same anomaly that needs another fault, even if an earlier run with that fault did not', () => {
    const run = causes([POWER_LOSS], ['lost']);
    const findings = findingsOf([run], [{ ...known[0]!, also: [run[0]!.id] }]);
    expect([statuses(findings), findings.needsReduction(run[0]!)]).toEqual([['known lost 1'], true]);
    findings.addReduction(run[0]!.id, { cause: run[0], events: 1 });
    expect(statuses(findings)).toEqual(['new lost 1']);
  });
});

test('a loss in Redis is documented after a failover, but not without a fault or on a standalone server', () => {
  const [replicated, standalone] = [
    testOf('redis-sentinel'),
    testOf('redis-sentinel', { standalone: 'true' }),
  ];
  const findings = findingsOf([
    causes([CUT], ['lost'], replicated),
    causes([KILL], ['nonlinearizable'], replicated),
    causes([], ['lost'], replicated),
    causes([POWER_LOSS], ['lost'], standalone),
  ]);
  expect(statuses(findings)).toEqual(['documented nonlinearizable 2', 'new lost 1', 'new lost 1']);
  expect(findings.all.find(({ status }) => status === 'documented')!.reference).toContain('redis.io');
});

describe('a known-findings file', () => {
  const fileWith = (text: string | Buffer) => {
    const file = temporary(`known-${expect.getState().currentTestName!.length}.yaml`);
    writeFileSync(file, text);
    return file;
  };

  test('keeps comments and reasons when it is updated', () => {
    const file = fileWith('# ours\nfindings:\n  - id: 01234567 # old\n    reason: see the tracker\n');
    const added = { id: '1234e567', finding: 'a: "b" # c', reason: 'new' };
    writeFileSync(
      file,
      withKnownFindings(file, [{ id: '01234567', reason: 'new', also: ['00000001'] }, added]),
    );
    expect(readFileSync(file, 'utf8')).toMatch(/^# ours\n[\s\S]*# old/);
    expect(readKnownFindings(file)).toEqual([
      { id: '01234567', reason: 'see the tracker', also: ['00000001'] },
      added,
    ]);
  });

  test('may have a BOM, CRLF line ends and unquoted IDs that look like numbers', () => {
    const file = fileWith(
      '\ufefffindings:\r\n- id: 1234e567\r\n  link: https://example.com/1\r\n  also: [00000012, abcdef01]\r\n',
    );
    expect(readKnownFindings(file)).toEqual([
      { id: '1234e567', link: 'https://example.com/1', also: ['00000012', 'abcdef01'] },
    ]);
  });

  test.each([
    ['findings:\n  - id: abcdef01\n', ':2:5: findings.0: give it a reason or a link'],
    ['findings:\n  - { id: lost, reason: x }\n', 'eight hexadecimal digits'],
    [
      'findings:\n  - { id: abcdef01, reason: x }\n  - { id: abcdef01, reason: y }\n',
      'abcdef01 is listed twice',
    ],
  ])('%j is rejected', (text, message) => {
    expect(() => readKnownFindings(fileWith(text))).toThrow(message);
  });
});

test('the reduction of a traced run waits until the campaign has made enough runs to pay for it', () => {
  const resolved = resolveSpec({ system: 'etcd', world: 'virtual', seed: 1 }, registry);
  const found = causes([KILL], ['lost'], resolved);
  const queue = new ReductionQueue(findingsOf([found]), undefined as never);
  queue.offer({ cell: 'c', run: 'r', events: 1, causes: found } as never, { resolved } as never);
  expect([1, 23, 24].map((runs) => queue.isDue(runs, false))).toEqual([false, false, true]);
  expect(queue.isDue(1, true)).toBe(true);
});
