import { mkdirSync, writeFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import type { Anomaly } from '../../checkers/checker.ts';
import { HistoryBuilder } from '../../histories/builder.ts';
import { findingList } from '../../src/cli/reports/finding-list.ts';
import { processTerminal } from '../../src/cli/terminal/terminal.ts';
import type { Outcome } from '../../src/core/spec/outcome.ts';
import { resolveSpec } from '../../src/core/spec/resolve.ts';
import type { Cause } from '../../src/findings/cause.ts';
import { causesOf } from '../../src/findings/causes-of.ts';
import type { Entry } from '../../src/findings/entry.ts';
import { withEvidence } from '../../src/findings/evidence.ts';
import type { Reduction } from '../../src/findings/finding.ts';
import { classId, findingId } from '../../src/findings/finding-id.ts';
import { Findings } from '../../src/findings/findings.ts';
import { normalized } from '../../src/findings/messages.ts';
import type { RunSummary } from '../../src/findings/run-summary.ts';
import { causesFromSummary } from '../../src/findings/summary-causes.ts';
import { symptomsOf } from '../../src/findings/symptom.ts';
import { topFrame } from '../../src/findings/top-frame.ts';
import { registry } from '../../src/run/registry.ts';
import { temporaryFolder } from '../histories/temporary.ts';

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

function findingsOf(runs: readonly (readonly Cause[])[], known?: readonly Entry[]): Findings {
  const findings = new Findings(known);
  for (const [seed, causes] of runs.entries())
    findings.add(
      { testId: 'c', seed, valid: false, events: 100 - seed } as RunSummary,
      ETCD.spec,
      causes,
      true,
    );
  return findings;
}

/** Records that a failure was reduced to the faults of `reduced`. */
function reduceTo(
  findings: Findings,
  [cause]: readonly Cause[],
  [reduced]: readonly Cause[],
  needs: string,
  more: Reduction = {},
) {
  const id = classId(
    reduced!.subject,
    reduced!.symptom,
    needs,
    more.settings?.map((one) => one.split('=')[0]!),
  );
  const reduction = {
    of: findings.caseOf(cause!),
    cause: { ...reduced!, id },
    needs,
    run: 'small',
    events: 1,
  };
  findings.addReduction(String(findings.reductions.size), { ...reduction, ...more });
}

const entryFor = (symptom: string, needs: string, settings: string[] = []): Entry => ({
  id: classId('etcd', symptom, needs, settings),
  needs,
  settings,
});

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

  test('of an earlier release stay known if a subtype has become more specific, but only with the same faults', () => {
    const kind = 'unequal-replicas';
    const current = causes([KILL], [{ kind, subtype: 'stream count', formerSubtypes: ['stream'] }]);
    const statusWith = (faults: string[]) =>
      findingsOf([current], [{ id: idOf(faults, [{ kind, subtype: 'stream' }]), also: [] } as never]).all[0]!
        .status;
    expect([statusWith([KILL]), statusWith([])]).toEqual(['known', 'new']);
  });

  test('ignore the workload, the wording, the version, and which fault delayed messages', () => {
    const id = idOf([CUT], ['lost']);
    expect(idOf([PAUSE, CUT], [{ kind: 'stale-read', message: 'other words', loss: 'gone' }])).toBe(id);
    expect(idOf([CUT], ['lost'], testOf('etcd', { version: '/opt/etcd' }))).toBe(id);
    expect(idOf([KILL, POWER_LOSS, CUT], ['lost'])).toBe(idOf([POWER_LOSS], ['lost']));
  });

  test('differ by symptom, subtype, class of faults and configuration', () => {
    const ids = [
      ...[[], [CUT], [KILL], [POWER_LOSS], [POWER_LOSS, EIO]].map((faults) => idOf(faults, ['lost'])),
      idOf([CUT], ['stale-read']),
      ...['write', 'deletion'].map((subtype) => idOf([], [{ kind: 'watch-gap', subtype }])),
      idOf([], ['lost'], testOf('etcd', { settings: 'unsafe-no-fsync=true' })),
    ];
    expect(new Set(ids).size).toBe(ids.length);
  });

  test('of wrong contents name the data type, unless a power loss has lost writes', () => {
    const contents = (subtype: string, files: string[]) =>
      idOf([POWER_LOSS], [{ kind: 'wrong-contents', subtype }], ETCD, files);
    expect(contents('set', [])).not.toBe(contents('hash', []));
    expect([contents('set', ['aof']), contents('hash', ['aof'])]).toEqual(
      Array(2).fill(idOf([POWER_LOSS], ['lost'])),
    );
  });

  test('are shared by all outages', () => {
    expect(idOf([CUT], ['never-recovered'])).toBe(idOf([PAUSE], ['never-caught-up']));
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

describe('crashes', () => {
  const crash = (error: string, more = {}) => ({ kind: 'crashed', error, ...more });
  const idOfCrash = (error: string) => idOf([], [crash(error)]);

  test('that quote different data are one finding, and their earlier IDs stay known', () => {
    const errors = ['slave 364f 0 17', 'myself,master - 0 0 2'].map(
      (line) => `db: bad file "1dd8 10.0.0.6:6379 ${line}`,
    );
    const runs = errors.map((error) => causes([], [crash(error)]));
    expect(statuses(findingsOf(runs))).toEqual(['new crashed 2']);
    const former = findingId('etcd', `crashed ${normalized(errors[1]!)}`);
    expect(findingsOf(runs, [{ id: former }]).all).toMatchObject([{ id: former, status: 'known' }]);
  });

  test('that name different data files are one finding', () => {
    const ids = ['fbd64a0e.seg', '0a1b2c3d.seg', 'fdebcafe.seg', 'wal_000123.log'].map((file) =>
      idOfCrash(`bad ${file}`),
    );
    expect(new Set(ids).size).toBe(1);
    expect(idOfCrash('bad raft2.go')).not.toBe(ids[0]);
  });

  test.each([
    ['bad file ""', 'bad file "1dd8 0 17"'],
    ['msg="cannot open segment 3"', 'msg="term 3 is too low"'],
    ["'a[0] == b[1] + 1' is not true", "'c[0] != b[1] + 1' is not true"],
  ])('that quote %s and %s are two findings', (one, other) => {
    expect(idOfCrash(one)).not.toBe(idOfCrash(other));
  });

  const loop = causes(
    [KILL],
    [crash('bad slot', { ops: [0] }), crash('bad config', { restartAfter: 0, times: 4 })],
  );
  const [first, restarts] = [idOfCrash('bad slot'), idOfCrash('bad config')];

  test('absorb their failed restarts, unless those also occur alone', () => {
    expect(findingsOf([loop]).all).toMatchObject([
      { id: first, summary: 'bad slot', count: 1, failedRestarts: ['bad config'], also: [restarts] },
    ]);
    expect(statuses(findingsOf([loop, causes([], [crash('bad config')])]))).toEqual([
      'new crashed 1',
      'new crashed 1',
    ]);
  });

  test.each<[Entry[], string[]]>([
    [[{ id: first }], ['known']],
    [[{ id: restarts }], ['new']],
  ])('with failed restarts and the known findings %j are %j', (known, expected) => {
    expect(
      findingsOf([loop], known)
        .all.map(({ status }) => status)
        .sort(),
    ).toEqual(expected);
  });

  test('are known under any parameters, also by an entry that names one set of them', () => {
    const subject = 'nats (reads=confirmed)';
    const runs = [{}, { reads: 'confirmed' }].map((one) =>
      causes([], [crash('bad slot')], testOf('nats', one)),
    );
    expect(statuses(findingsOf(runs))).toEqual(['new crashed 2']);
    expect(statuses(findingsOf(runs, [{ id: findingId(subject, 'crashed bad slot'), subject }]))).toEqual([
      'known crashed 2',
    ]);
  });

  test('give an outage the same ID, whichever of them came first', () => {
    const [rare, frequent] = [crash('bad slot'), crash('bad config', { times: 4 })];
    const outageOf = (...crashes: Partial<Anomaly>[]) => {
      const verdicts = [
        { checker: 'crashes', valid: false, anomalies: crashes },
        { checker: 'progress', valid: false, property: 'liveness', anomalies: [{ kind: 'never-recovered' }] },
      ];
      return symptomsOf({ spec: ETCD.spec, verdicts } as unknown as Outcome).at(-1)!.follows;
    };
    expect([outageOf(rare, frequent), outageOf(frequent, rare)]).toEqual([
      'crashed bad config',
      'crashed bad config',
    ]);
  });
});

describe('grouping', () => {
  const [delayed, killed, both] = [[CUT], [KILL], [CUT, KILL]].map((faults) => causes(faults, ['lost'])) as [
    Cause[],
    Cause[],
    Cause[],
  ];

  test('a reduction merges all failures that had the class of faults which it needs', () => {
    const findings = findingsOf([delayed, both, causes([PAUSE, EIO], ['stale-read'])]);
    expect(findings.all).toHaveLength(3);
    reduceTo(findings, both, delayed, 'delay');
    expect(findings.all).toMatchObject([
      {
        id: delayed[0]!.id,
        count: 3,
        needs: ['partition'],
        faultClass: 'delay',
        isReduced: true,
        smallest: 'small',
      },
    ]);
  });

  test('a failure that persists without the known class leaves the other failures of its case known', () => {
    const findings = findingsOf([both, both, both], [entryFor('lost data', 'delay')]);
    expect(statuses(findings)).toEqual(['known lost 3']);
    reduceTo(findings, both, killed, 'crash');
    expect(statuses(findings)).toEqual(['known lost 2', 'new lost 1']);
  });

  test('an entry is not seen if its only failure was another bug', () => {
    const findings = findingsOf([both], [entryFor('lost data', 'delay')]);
    reduceTo(findings, both, killed, 'crash');
    expect([statuses(findings), findings.unseen(new Set()).length]).toEqual([['new lost 1'], 1]);
  });

  test.each([
    [true, ['known lost 2']],
    [undefined, ['new lost 2']],
  ] as const)(
    'if pauses explain one failure after kills, another with isInconclusive %s gives %j',
    (isInconclusive, expected) => {
      const entry = entryFor('lost data', 'delay');
      const findings = findingsOf([killed, killed], [entry]);
      reduceTo(findings, killed, killed, 'crash', { isInconclusive });
      expect(statuses(findings)).toEqual(['new lost 2']);
      findings.addReduction('other', {
        of: findings.caseOf(killed[0]!),
        explainedBy: entry.id,
        despite: 'crash',
      });
      expect(statuses(findings)).toEqual(expected);
    },
  );

  test('a finding that needs a setting joins one that does not', () => {
    const findings = findingsOf([killed, killed]);
    reduceTo(findings, killed, killed, 'crash', { settings: ['sync=never'] });
    expect(findings.all).toMatchObject([{ needs: ['kill', 'sync=never'] }]);
    reduceTo(findings, killed, killed, 'crash');
    expect(findings.all).toMatchObject([{ id: killed[0]!.id, needs: ['kill'], count: 2 }]);
  });

  test('the store needs only a few runs of a finding', () => {
    const findings = new Findings([entryFor('lost data', 'delay')]);
    const kept = [delayed, both, delayed, both, both, killed].map((run, seed) => {
      const line = { testId: 'c', seed, valid: false, events: 1 } as RunSummary;
      const isKept = findings.needsRun(line, ETCD.spec, run, true, false);
      findings.add(isKept ? { ...line, run: `etcd-${seed}` } : line, ETCD.spec, run, true);
      return isKept;
    });
    expect(kept).toEqual([true, true, true, false, false, true]);
  });

  test('consequences belong to their cause, and independent anomalies do not', () => {
    const findings = findingsOf([causes([KILL], ['watch-gap', 'lost', 'stale-read', 'mutual-exclusion'])]);
    expect(findings.all.map(({ kinds }) => kinds).sort()).toEqual([
      ['lost', 'stale-read', 'watch-gap'],
      ['mutual-exclusion'],
    ]);
  });
});

describe('an entry with a class', () => {
  test.each<[string, string, string[], string, string]>([
    ['lost data', 'delay', [PAUSE], 'lost-update', 'known'],
    ['lost data', 'delay', [CUT, POWER_LOSS], 'lost', 'known'],
    ['lost data', 'delay', [KILL], 'lost', 'new'],
    ['lost data', 'delay', [CUT], 'stale-read', 'known'],
    ['lost data', 'crash', [KILL], 'inconsistent-offsets', 'known'],
    ['lost data', 'power loss', [KILL, CUT], 'lost', 'new'],
    ['lost data', 'clock skew', [EIO], 'lost', 'new'],
    ['stale data', 'delay', [CUT], 'lost', 'new'],
    ['outage', 'crash', [KILL], 'never-caught-up', 'known'],
  ])(
    'for %s that needs %s, before any replay: after %j, %s is %s',
    (symptom, needs, faults, kind, status) => {
      expect(findingsOf([causes(faults, [kind])], [entryFor(symptom, needs)]).all).toMatchObject([
        { status },
      ]);
    },
  );

  test('for lost data covers broken isolation only if a replay can show that it needs the same faults', () => {
    const [cause] = causes([KILL], ['lost']);
    const run = [
      { ...cause!, id: classId('etcd', 'isolation', 'crash'), formerIds: [], symptom: 'isolation' },
    ];
    const statusWith = (needs: string, isReplayable: boolean) => {
      const findings = new Findings([entryFor('lost data', needs)]);
      findings.add({ valid: false } as RunSummary, ETCD.spec, run, isReplayable);
      return findings.all[0]!.status;
    };
    expect([statusWith('crash', true), statusWith('crash', false), statusWith('no fault', true)]).toEqual([
      'known',
      'new',
      'new',
    ]);
  });

  test('covers no worse fault in a run that cannot be replayed', () => {
    const statusAfter = (faults: string[]) => {
      const findings = new Findings([entryFor('lost data', 'crash')]);
      findings.add({ valid: false } as RunSummary, ETCD.spec, causes(faults, ['lost']));
      return findings.all[0]!.status;
    };
    expect([statusAfter([CUT, KILL]), statusAfter([POWER_LOSS])]).toEqual(['known', 'new']);
  });

  test('and a setting covers no run without that setting', () => {
    const [cause] = causes([KILL], ['lost']);
    const runs = [
      [{ ...cause!, settings: ['batch=1', 'sync=never'] }],
      [{ ...cause!, settings: ['batch=1'] }],
    ];
    expect(statuses(findingsOf(runs, [entryFor('lost data', 'crash', ['sync'])]))).toEqual([
      'known lost 1',
      'new lost 1',
    ]);
  });
});

describe('the evidence of an entry', () => {
  const lossOf = (...files: string[]) => causes([POWER_LOSS], ['lost'], ETCD, files);
  const crashOf = (error: string, faults = [KILL]) => causes(faults, [{ kind: 'crashed', error }]);
  const accept = ({ all: [finding] }: Findings, entry: Entry = { id: finding!.id }) =>
    withEvidence(entry, finding!);
  const inRealTime = (run: Cause[], known: Entry[] = []) => {
    const findings = new Findings(known);
    findings.add({ valid: false } as RunSummary, ETCD.spec, run);
    return findings;
  };
  const withFiles = { ...entryFor('lost data', 'power loss'), files: ['set.log'] };

  test('makes the loss of another file a new finding, which says how it differs', () => {
    expect(findingsOf([lossOf('registers.log')], [withFiles]).all).toMatchObject([
      {
        id: expect.not.stringContaining(withFiles.id),
        status: 'new',
        resembles: [`${withFiles.id}, which loses set.log`],
      },
    ]);
  });

  test('leaves a failure undecided until a replay of its case has a verdict', () => {
    const run = lossOf('set.log', 'out.log');
    const findings = findingsOf([run], [withFiles]);
    const states = [{ isUndecided: true } as const, {}].map((result) => {
      findings.record({ of: findings.caseOf(run[0]!), ...result });
      return findings.all[0]!.isUndecided;
    });
    expect([findingsOf([run], [withFiles]).all[0]!.isUndecided, ...states]).toEqual([true, true, undefined]);
  });

  test('is that of the reduction which gave the finding its ID', () => {
    const [run, other] = [lossOf('set.log'), causes([POWER_LOSS, CUT], ['lost'], ETCD, ['set.log'])];
    const findings = findingsOf([run, other]);
    const files = ['registers.log', 'set.log'];
    const cause = { ...run[0]!, id: classId('etcd', 'lost data', 'power loss', [], files) };
    reduceTo(findings, run, run, 'power loss', { cause, files, events: 9 });
    reduceTo(findings, other, run, 'power loss', { files: ['set.log'] });
    expect(accept(findings)).toMatchObject({ id: cause.id, files });
  });

  test('gains the files of a reduction, if an earlier release has written it', () => {
    const [run, entry] = [lossOf('set.log', 'out.log'), entryFor('lost data', 'power loss')];
    const findings = findingsOf([run], [entry]);
    reduceTo(findings, run, run, 'power loss', { files: ['set.log'] });
    expect(accept(findings, entry)).toMatchObject(withFiles);
  });

  test.each<[Cause[], string]>([
    [lossOf('set.log'), 'known'],
    [lossOf('set.log', 'registers.log'), 'new'],
    [causes([CUT, POWER_LOSS], ['lost'], ETCD, ['set.log']), 'new'],
  ])('without a reduction is its faults and its lost files: %#', (run, status) => {
    expect(inRealTime(run, [accept(inRealTime(lossOf('set.log')))]).all).toMatchObject([{ status }]);
  });

  test.each([
    ['check 4 failed at index 99', [KILL], 'known'],
    ['check 5 failed at index 99', [KILL], 'new'],
    ['check 4 failed at index 99', [POWER_LOSS], 'known'],
    ['check 4 failed at index 99', [], 'new'],
  ])(
    'for a crash is its constant numbers and its faults: %s after %j is %s until it is accepted',
    (error, faults, status) => {
      const runs = [crashOf('check 4 failed at index 17'), crashOf('check 4 failed at index 20')];
      const first = findingsOf(runs);
      first.record({ of: runs[0]![0]!.id, cause: runs[0]![0], needs: 'crash' });
      const entry = accept(first);
      const later = findingsOf([crashOf(error, faults)], [entry]);
      expect(later.all).toMatchObject([{ status }]);
      expect(findingsOf([crashOf(error, faults)], [accept(later, entry)]).all).toMatchObject([
        { status: 'known' },
      ]);
    },
  );

  test('for a crash of release 0.10.0 covers every error code', () => {
    const entry = { id: findingId('etcd', 'crashed internal error #') };
    expect(statuses(findingsOf([crashOf('internal error 1'), crashOf('internal error 2')], [entry]))).toEqual(
      ['known crashed 2'],
    );
  });
});

describe('an entry of release 0.9.0', () => {
  const id = findingId('etcd', 'lost data', 'power loss', 'unsynced #.wal');
  const statusOf = (entry: Entry, run: Cause[]) => findingsOf([run], [entry]).all[0]!.status;

  test.each([
    ['lost in etcd; needs power loss, unsynced #.wal', 'known'],
    ['lost in etcd; after power loss, unsynced #.wal (not reduced)', 'new'],
  ])('"%s" matches its own ID, and a loss of other files is %s', (finding, status) => {
    expect(statusOf({ id, finding }, causes([POWER_LOSS, CUT], ['lost'], ETCD, ['a/7.wal']))).toBe('known');
    expect(statusOf({ id, finding }, causes([POWER_LOSS, EIO], ['lost'], ETCD, ['db']))).toBe(status);
  });

  test('that lists only stale reads covers no loss', () => {
    const entry = { id: findingId('etcd', 'lost data', 'kill'), kinds: ['stale-read'] };
    expect(['stale-read', 'lost'].map((kind) => statusOf(entry, causes([KILL], [kind])))).toEqual([
      'known',
      'new',
    ]);
  });
});

describe('a known finding hides', () => {
  test('its consequences, but no other anomaly of its run', () => {
    const run = causes([KILL], ['lost', 'mutual-exclusion', 'watch-gap', 'procedure-stuck']);
    const known = [entryFor('lost data', 'crash')];
    expect(statuses(findingsOf([run], known))).toEqual(['known lost 1', 'new mutual-exclusion 1']);
    expect(statuses(findingsOf([causes([KILL], ['watch-gap'])], known))).toEqual(['new watch-gap 1']);
  });

  test('no other reason for an unknown verdict', () => {
    const kinds = ['unknown: no read', 'unknown: key 1 is too hard', 'unknown: key 2 is too hard'];
    const line = { testId: 'c', seed: 1, valid: 'unknown', events: 1, kinds } as unknown as RunSummary;
    const run = causesFromSummary(line, ETCD.spec, false);
    const findings = new Findings([{ id: run[0]!.id, reason: 'tracked' }]);
    findings.add(line, ETCD.spec, run);
    expect(statuses(findings)).toEqual([`known ${kinds[0]} 1`, `new ${kinds[1]} 1`]);
  });
});

describe('under a known ID', () => {
  const anomalous = (...kinds: string[]) => {
    const anomalies = kinds.map((kind) => ({ kind, message: 'a cycle', ops: [] }));
    const verdicts = [
      { checker: 'list-append', valid: false, anomalies, details: { model: 'serializable' } },
    ];
    return causesOf(ETCD, { spec: ETCD.spec, verdicts } as unknown as Outcome, new HistoryBuilder().build());
  };
  const crash = (name: string) =>
    causes(
      [],
      [
        {
          kind: 'crashed',
          error: 'TypeError: x is null',
          at: 'api.mjs:3:1',
          stack: [`at ${name} (api.mjs:3:1)`],
        },
      ],
    );
  const { id } = anomalous('G2-item')[0]!;

  test.each([
    ['lists its kinds', { kinds: ['G2-item'] }],
    ['only describes its kind, as in release 0.4.0', { finding: 'G2-item in etcd; write skew' }],
  ])('a worse anomaly is new if the entry %s', (_, fields) => {
    const known = [{ id, reason: 'tracked', ...fields }];
    expect(statuses(findingsOf([anomalous('G2-item')], known))).toEqual(['known G2-item 1']);
    expect(findingsOf([anomalous('G2-item'), anomalous('G2-item', 'G1a')], known).all).toMatchObject([
      { id, status: 'new', kinds: ['G1a'], count: 1, fastest: { seed: 1 }, untriaged: { kinds: ['G1a'] } },
    ]);
  });

  test('the same error in another function is new', () => {
    const entry = { id: crash('save')[0]!.id, reason: 'tracked' };
    const known = [{ ...entry, frames: ['save (api.mjs)'] }];
    expect(statuses(findingsOf([crash('save')], known))).toEqual(['known crashed 1']);
    expect(findingsOf([crash('load')], known).all).toMatchObject([
      { untriaged: { frames: ['load (api.mjs)'] } },
    ]);
    // An entry without frames covers just one.
    expect(statuses(findingsOf([crash('save'), crash('save')], [entry]))).toEqual(['known crashed 2']);
    expect(statuses(findingsOf([crash('save'), crash('load')], [entry]))).toEqual(['new crashed 2']);
  });

  test('an entry without tests, as in release 0.4.0, covers every test file', () => {
    const statusUnder = (fields: Partial<Entry>) => {
      const findings = new Findings([{ id: crash('save')[0]!.id, reason: 'tracked', ...fields }]);
      for (const [seed, name] of ['save', 'load'].entries())
        findings.add(
          { seed, valid: false, events: 1 } as RunSummary,
          { system: `./${name}/api.test.mjs`, bugs: [] },
          crash(name),
        );
      return statuses(findings);
    };
    expect(statusUnder({})).toEqual(['known crashed 2']);
    expect(statusUnder({ tests: ['save/api.test.mjs'] })).toEqual(['new crashed 1']);
  });

  test('another ignored error of a strict test is new', () => {
    const findingsWith = (errors: string[], known?: Entry[]) => {
      const doubts = errors.map((error) => `on host "test", an error was ignored: ${error} at a.mjs:1:2`);
      const names = {
        reason: 'strict:ignored-error',
        ...Object.fromEntries(doubts.map((text) => [text, 'ignored-error'])),
      };
      const line = {
        testId: 'c',
        seed: 1,
        valid: 'unknown',
        events: 1,
        kinds: ['reason'],
        doubts,
        names,
      } as never;
      const findings = new Findings(known);
      findings.add(line, ETCD.spec, causesFromSummary(line, ETCD.spec, false));
      return findings.all;
    };
    const [{ id, traits } = undefined as never] = findingsWith(['key 1 is missing']);
    const known = [{ id, reason: 'tracked', ...traits }];
    expect(findingsWith(['key 2 is missing'], known)).toMatchObject([{ status: 'known' }]);
    expect(findingsWith(['key 2 is missing', 'bad checksum'], known)).toMatchObject([
      { status: 'new', untriaged: { errors: ['bad checksum at a.mjs:#'] } },
    ]);
  });
});

test.each([
  [['at node:events:1:2', 'at Queue.push (queue.mjs:4:9)'], 'Queue.push (queue.mjs)'],
  [['at api.mjs:7:1'], 'api.mjs: the line'],
  [['at Timeout._onTimeout (api.mjs:7:1)'], 'api.mjs: the line'],
  [
    ['\tat java.base/java.util.Objects.requireNonNull(Objects.java:1)', '\tat org.zk.Log.read(Log.java:80)'],
    'org.zk.Log.read (Log.java)',
  ],
  [
    [
      'panic: oops',
      'goroutine 7 [running]:',
      'go.uber.org/zap.(*Logger).Panic(0xc0, {0x1})',
      'go.etcd.io/raft.(*raftLog).commitTo(0xc0, 0x5)',
    ],
    'go.etcd.io/raft.(*raftLog).commitTo',
  ],
  [
    ['  File "/a/kv.py", line 9, in serve', '  File "/a/kv.py", line 3, in save', 'KeyError: 1'],
    'save (kv.py)',
  ],
  [['FATAL: out of memory'], undefined],
])('the top frame of %j is %s', (stack, frame) => {
  expect(topFrame(stack, () => 'the line')).toBe(frame);
});

describe('the list of findings', () => {
  const listOf = ({ all }: Pick<Findings, 'all'>) =>
    findingList(
      { findings: all, unseen: [], hasKnown: false, runs: 9, pointersOf: () => [] },
      { ...processTerminal(), width: 80 },
    );

  test('quotes all of the evidence, once for the findings that share it', () => {
    const error = `the stream does not exist${', and so on'.repeat(60)}, the end`;
    const lostStream = [{ kind: 'corrupt-state', subtype: 'stream-exists', message: error, error }];
    const findings = findingsOf([
      causes([KILL], lostStream, testOf('nats')),
      causes([EIO], lostStream, testOf('nats', { reads: 'confirmed' })),
    ]);
    expect(statuses(findings)).toEqual(['new corrupt-state 1', 'new corrupt-state 1']);
    const text = listOf(findings).replace(/\s+/g, ' ');
    expect(text.split(error)).toHaveLength(2);
    expect(text).toContain('the same evidence:');
  });

  const entriesOf = (findings: Findings) => listOf(findings).match(/of 9 runs/g)!.length;

  test('begins with wrong data, and cuts only other findings', () => {
    const words = [...'abcdefghijklmnopqrstuvwxyz'];
    const runs = [
      ...words.map((word) => causes([], [{ kind: 'watch-gap', subtype: word }])),
      ...words.map((word) => causes([], [{ kind: 'crashed', error: `assertion ${word}` }])),
    ];
    const findings = findingsOf(runs);
    expect(entriesOf(findings)).toBe(26);
    expect(listOf(findings)).toMatch(/watch-gap.*and 26 more.*52 new, 0 documented/s);
    expect(listOf(findings)).not.toContain('assertion');
  });

  test.each<[string, (name: string) => Partial<Anomaly>]>([
    ['offsets', (n) => ({ error: 'db was ended by SIGSEGV', frames: [`db+0x11c${n}`] })],
    ['functions', (n) => ({ error: 'db was ended by SIGSEGV', frames: [`parse_v${n}`] })],
    ['Go frames', (n) => ({ error: 'db: panic: nil pointer', stack: [`main.put${n}(0x1)`] })],
  ])('has two entries for crashes with different %s', (_, crash) => {
    const findings = findingsOf(['1', '2', '2'].map((n) => causes([], [{ kind: 'crashed', ...crash(n) }])));
    expect(
      listOf(findings)
        .match(/\d of 9 runs/g)!
        .sort(),
    ).toEqual(['1 of 9 runs', '2 of 9 runs']);
  });

  test('says that a reduction is unfinished or inconclusive', () => {
    const run = causes([CUT, PAUSE], ['stale-read']);
    const textWith = (reduction: object) => {
      const findings = findingsOf([run]);
      reduceTo(findings, run, run, 'delay', reduction);
      return listOf(findings).replace(/ +/g, ' ');
    };
    expect(textWith({})).toContain('needs partition, pause');
    expect(textWith({ isUnfinished: true })).toContain('after partition, pause (reduction unfinished)');
    expect(textWith({ isInconclusive: true })).toContain('after partition, pause (too rare to know');
  });

  test('does not claim a fault that one of the runs has lacked', () => {
    const many = causes([CUT, PAUSE, 'disk/slow'], ['stale-read']);
    const findings = findingsOf([causes([CUT], ['stale-read']), many]);
    reduceTo(findings, many, many, 'delay', { isInconclusive: true });
    expect(findings.all).toMatchObject([{ needs: ['partition'], isReduced: true }]);
  });

  test('omits the faults that had no effect', () => {
    const builder = new HistoryBuilder();
    for (const [f, result] of [
      [CUT, null],
      [KILL, 'was dead'],
    ] as const) {
      builder.append({ time: 0, process: 'nemesis', type: 'invoke', f, value: { node: 'n1' } });
      builder.append({ time: 0, process: 'nemesis', type: 'info', f, value: result });
    }
    const verdicts = [{ checker: 'any', valid: false, anomalies: [{ kind: 'lost', message: '', ops: [] }] }];
    const run = causesOf(ETCD, { spec: ETCD.spec, verdicts } as unknown as Outcome, builder.build());
    expect(findingsOf([run]).all).toMatchObject([{ id: idOf([CUT], ['lost']), needs: ['partition'] }]);
  });
});

test('a finding does not list a fault that came after a read had missed the lost write, and keeps its ID', () => {
  const builder = new HistoryBuilder();
  const add = (time: number, process: number | 'nemesis', f: string, value: unknown, result = value) => {
    builder.append({ time, process, type: 'invoke', f, value });
    builder.append({ time, process, type: process === 'nemesis' ? 'info' : 'ok', f, value: result });
  };
  add(1, 0, 'add', 7);
  add(2, 'nemesis', 'process/pause', { node: 'n1' });
  add(3, 0, 'read', null, []);
  add(4, 'nemesis', KILL, { node: 'n1' });
  add(5, 0, 'read', null, []);
  const verdicts = [
    { checker: 'any', valid: false, anomalies: [{ kind: 'lost', message: '', ops: [1, 9] }] },
  ];
  const run = causesOf(ETCD, { spec: ETCD.spec, verdicts } as unknown as Outcome, builder.build());
  expect(findingsOf([run]).all).toMatchObject([{ id: idOf([KILL], ['lost']), needs: ['pause'] }]);
});

test('a failed integrity check has one ID for each message, whichever faults preceded it', () => {
  const failed = (error: string) => [{ kind: 'corrupt-state', subtype: 'saved-users', error }];
  const id = idOf([POWER_LOSS], failed('n1 has lost user1'));
  expect(idOf([EIO, KILL, POWER_LOSS], failed('n2 has lost user7'))).toBe(id);
  expect(idOf([POWER_LOSS], failed('n1 has no users'))).not.toBe(id);
  const former = findingId('etcd', 'corrupt-state saved-users', 'power loss');
  const findings = findingsOf([causes([POWER_LOSS], failed('n1 has lost user1'))], [{ id: former }]);
  expect(findings.all).toMatchObject([{ id: former, status: 'known' }]);
});

const aof = (error: string) => ({
  kind: 'crashed',
  message: `${error} appendonly.aof.1.incr.aof: use ./redis-check-aof`,
});
const [TORN, GARBLED] = ['Unexpected end of file', 'Bad file format'].map((problem) =>
  aof(`${problem} reading the append only file`),
);

const newerSnapshot = (last: string) => ({
  kind: 'crashed',
  stack: ["# Can't handle RDB format version 11", last],
});

/** An installation whose only program prints its version. */
function installation(program: string, version: string): string {
  const directory = temporary(`${program}-${version}`);
  mkdirSync(`${directory}/bin`, { recursive: true });
  writeFileSync(`${directory}/bin/${program}`, `#!/bin/sh\necho v${version}`, { mode: 0o755 });
  return directory;
}

test.each([
  ['2.10.27', 'documented'],
  ['2.12.0', 'new'],
])('a loss after a wipe in NATS %s is %s', (number, status) => {
  const nats = testOf('nats', { version: installation('nats-server', number) });
  expect(findingsOf([causes(['maintenance/wipe'], ['lost'], nats)]).all).toMatchObject([{ status }]);
});

test.each<[string, object, string, (string | Partial<Anomaly>)[], string]>([
  ['nats', {}, POWER_LOSS, ['lost'], 'documented'],
  [
    'nats',
    {},
    POWER_LOSS,
    [{ kind: 'corrupt-state', subtype: 'stream-exists', message: 'stream-exists' }],
    'documented',
  ],
  ['nats', { sync: 'always' }, POWER_LOSS, [{ kind: 'corrupt-state', subtype: 'stream-exists' }], 'new'],
  ['nats', { sync: 'always' }, 'disk/enospc', ['Raft encountered write error'], 'documented'],
  ['redis-sentinel', {}, POWER_LOSS, [TORN!], 'documented'],
  ['redis-sentinel', {}, POWER_LOSS, [GARBLED!], 'documented'],
  ['redis-sentinel', {}, KILL, [GARBLED!], 'new'],
  ['redis-sentinel', {}, 'disk/corrupt', [GARBLED!], 'documented'],
  [
    'redis-sentinel',
    {},
    'maintenance/upgrade',
    [newerSnapshot('# Fatal error loading the DB')],
    'documented',
  ],
  ['redis-sentinel', {}, 'maintenance/upgrade', [newerSnapshot('# Assertion failed')], 'new'],
  ['zookeeper', {}, CUT, ['stale-read'], 'documented'],
  ['zookeeper', {}, KILL, ['stale-read'], 'new'],
  ['zookeeper', {}, CUT, [{ kind: 'stale-read', loss: 'gone' }], 'new'],
  ['zookeeper', {}, CUT, ['stale-read', 'false-mismatch'], 'new'],
  ['rabbitmq', { queue: 'mirrored' }, KILL, ['lost'], 'documented'],
  ['rabbitmq', {}, KILL, ['lost'], 'new'],
])('%s with %j after %s: %j is %s', (system, parameters, fault, anomalies, status) => {
  expect(findingsOf([causes([fault], anomalies, testOf(system, parameters))]).all).toMatchObject([
    { status },
  ]);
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

test('a crash without a message is one finding, and stays known under the ID of any of its last lines', () => {
  const crash = (frame: string, line: string) =>
    causes(
      [],
      [{ kind: 'crashed', error: 'db was ended by SIGSEGV', frames: [frame], formerError: `db: ${line}` }],
    );
  const runs = [crash('db+0x10', 'stored 7'), crash('db+0x10', 'merged 7'), crash('db+0x20', 'sealed 7')];
  expect(statuses(findingsOf(runs))).toEqual(['new crashed 1', 'new crashed 2']);
  const known = [{ id: idOf([], [{ kind: 'crashed', error: 'db: stored 1' }]) }];
  for (const order of [runs, runs.toReversed()])
    expect(statuses(findingsOf(order, known))).toEqual(['known crashed 2', 'new crashed 1']);
});

test('crashes below one banner are different findings, and stay known under the ID of the banner', () => {
  const crash = (error: string) => causes([], [{ kind: 'crashed', error, formerError: 'PANIC' }, 'failed']);
  const runs = [crash('no snapshot'), crash('a gap')];
  const [banner, consequence] = causes([], [{ kind: 'crashed', error: 'PANIC' }, 'failed']);
  expect(statuses(findingsOf(runs))).toEqual(['new crashed 1', 'new crashed 1']);
  const known = { id: banner!.id, also: [consequence!.id], reason: 'reported' };
  expect(statuses(findingsOf(runs, [known]))).toEqual(['known crashed 2']);
});
