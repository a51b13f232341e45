import { describe, expect, test } from 'vitest';
import type { Observation, Reference, Response, TrialOutcome } from '../../../checkers/serial/outcome.ts';
import { judgeTrial, serialVerdict } from '../../../checkers/serial/serial.ts';
import { HistoryBuilder } from '../../../histories/builder.ts';
import { suggestionFor } from '../../../src/search/interleave/suggestions.ts';

const NOW = Date.UTC(2026, 0, 5, 9);
const SHIFT = 1_370;

type State = Partial<Pick<Observation, 'reads' | 'tables' | 'requests' | 'queries'>> & {
  A?: Response;
  B?: Response;
};

/** The conditions of one run: a variant has other random numbers and sequences, and another seed has other generators too. */
interface Conditions {
  random(n: number): string;
  generator(n: number): string;
  sequence(n: number, which?: number): number;
  time(ms: number): string;
}

function conditions(variant: number, seed = 0): Conditions {
  const token = (...parts: number[]) => `q${parts.join('xK')}zT9w`;
  return {
    random: (n) => token(n, variant, seed),
    generator: (n) => token(n, seed, 7, 7),
    sequence: (n, which = 1) => n + 1_000 * variant * which,
    time: (ms) => new Date(NOW + variant * SHIFT + ms).toISOString(),
  };
}

const ok = (body: unknown = null, more = {}): Response => ({ status: 200, body, ...more });
const read = (body: unknown, more = {}) => ({ reads: { 'GET /x': ok(body, more) } });
const rows = (added: unknown[], more = {}) => ({ tables: { 'db.t': { added, removed: [], ...more } } });
const observed = ({ A, B, ...state }: State): Observation => ({
  ...{ responses: { ...(A && { A }), ...(B && { B }) }, reads: {}, tables: {}, requests: {}, time: 2_000 },
  ...state,
});

type Run = (conditions: Conditions) => State;

/** Builds a trial and its serial runs. `serial` has a run for each order. */
function experiment(mode: 'pair' | 'interruption', trial: Run, serial: Record<string, Run>, more = {}) {
  const labels = mode === 'pair' ? (['A', 'B'] as const) : (['A'] as const);
  const outcome: TrialOutcome = {
    ...{ mode, now: NOW, calls: [], known: [], databases: [], unread: [], ...more },
    participants: labels.map((label) => ({
      label,
      number: 1,
      route: 'POST /x',
      text: 'POST /x',
      isRead: false,
    })),
    observations: [observed(trial(conditions(0)))],
  };
  const references = Object.entries(serial).flatMap(([order, run]) =>
    [
      [0, 0],
      [1, 0],
      [0, 1],
    ].map(
      ([variant, seed]): Reference => ({
        ...{ order, known: [], now: NOW + variant! * SHIFT, temporary: ['api.files/#.tmp'] },
        ...(seed === 1 && { hasOtherSeed: true }),
        observations: [observed(run(conditions(variant!, seed)))],
      }),
    ),
  );
  return { outcome, references };
}

function judged(...args: Parameters<typeof experiment>) {
  const { outcome, references } = experiment(...args);
  return judgeTrial(outcome, references, []);
}

const BOTH = { A: ok(), B: ok() };

describe('the state after two operations', () => {
  const explains = (trial: Run, serial: Run) =>
    judged('pair', (c) => ({ ...BOTH, ...trial(c) }), { AB: (c) => ({ ...BOTH, ...serial(c) }) }).anomaly ===
    undefined;

  test.each<[string, Run, Run]>([
    [
      'random tokens are renamed',
      (c) => read([c.random(3), c.random(4)]),
      (c) => read([c.random(1), c.random(2)]),
    ],
    [
      'the values of a generator inside a process are renamed',
      (c) => read(c.generator(2)),
      (c) => read(c.generator(1)),
    ],
    [
      'a token in a path is renamed',
      (c) => read(`/orders/${c.random(2)}/pay`),
      (c) => read(`/orders/${c.random(1)}/pay`),
    ],
    [
      'the IDs of a sequence are renamed, whatever their field',
      (c) => read({ n: c.sequence(5) }),
      (c) => read({ n: c.sequence(1) }),
    ],
    [
      'an ID inside a word is renamed',
      (c) => read(`INV-2026-${c.sequence(5)}`),
      (c) => read(`INV-2026-${c.sequence(1)}`),
    ],
    [
      'two sequences may give equal numbers in other places',
      () =>
        rows([
          { a: 1, b: 2 },
          { a: 2, b: 1 },
        ]),
      (c) => rows([1, 2].map((n) => ({ a: c.sequence(n), b: c.sequence(n, 2) }))),
    ],
    ['a time may differ by the length of the trial', (c) => read(c.time(1_900)), (c) => read(c.time(10))],
    ['records have no order', () => read([{ n: 1 }, { n: 2 }]), () => read([{ n: 2 }, { n: 1 }])],
    [
      'a short value that differs between serial runs is noise',
      () => read({ took: 9 }),
      (c) => read({ took: c.sequence(3) % 997 }),
    ],
    [
      'generated keys of a map are renamed',
      (c) => read({ [c.random(2)]: 1 }),
      (c) => read({ [c.random(1)]: 1 }),
    ],
    [
      'the row IDs of SQLite are renamed',
      () =>
        rows(
          [
            { id: 1, name: 'b' },
            { id: 2, name: 'a' },
          ],
          { idColumns: ['id'] },
        ),
      () =>
        rows(
          [
            { id: 1, name: 'a' },
            { id: 2, name: 'b' },
          ],
          { idColumns: ['id'] },
        ),
    ],
    ['a key that the service assigns may have gaps', () => rows([{ id: 51 }]), () => rows([{ id: 1 }])],
    [
      'an ETag follows its body',
      () => read([{ n: 1 }, { n: 2 }], { headers: { etag: 'a' } }),
      () => read([{ n: 2 }, { n: 1 }], { headers: { etag: 'b' } }),
    ],
  ])('%s', (_, trial, serial) => expect(explains(trial, serial)).toBe(true));

  test.each<[string, Run, Run]>([
    ['a foreign key', () => rows([{ user_id: 2 }]), () => rows([{ user_id: 1 }])],
    ['fractions', () => read(14.285714285714286), () => read(28.571428571428573)],
    ['large integers', () => read('1000000000000000000'), () => read('2000000000000000000')],
    ['hashes of the state', () => read('6b86b273ff34fce19d6b804e'), () => read('d4735e3a265e16eee03f5971')],
    ['numbers that look like dates', () => read('20260105000001'), () => read('20260105000002')],
    [
      'times that do not move with the clock',
      () => read('2026-01-05T09:10:00Z'),
      () => read('2026-01-05T09:10:01Z'),
    ],
    ['times that differ by more than the trial', (c) => read(c.time(60_000)), (c) => read(c.time(70_000))],
    [
      'a token that occurs twice',
      (c) => read([c.random(1), c.random(1)]),
      (c) => read([c.random(1), c.random(2)]),
    ],
    [
      'an ID that occurs twice in a list of records',
      () => rows([{ n: 1 }, { n: 1 }]),
      (c) => rows([1, 2].map((n) => ({ n: c.sequence(n) }))),
    ],
    [
      'a reference to another record',
      (c) => read({ id: c.random(1), owner: c.random(2) }),
      (c) => read({ id: c.random(1), owner: c.random(1) }),
    ],
    ['the text beside a token', (c) => read(`lost ${c.random(1)}`), (c) => read(`kept ${c.random(1)}`)],
    ['the order of plain values', () => read([1, 2]), () => read([2, 1])],
    ['headers', () => read('a', { headers: { etag: '"2"' } }), () => read('a', { headers: { etag: '"1"' } })],
    [
      'a further row',
      (c) => rows([{ id: c.random(1) }, { id: c.random(2) }]),
      (c) => rows([{ id: c.random(1) }]),
    ],
    [
      'a row that has lost its expiry',
      () => rows([{ key: 'k' }]),
      (c) => rows([{ key: 'k', $expires: c.time(0) }]),
    ],
  ])('a difference is found in %s', (_, trial, serial) => expect(explains(trial, serial)).toBe(false));
});

describe('long lists', () => {
  const range = (length: number) => [...Array(length).keys()];
  const pair = (trial: Run, serial: Run, accepted: string[] = []) => {
    const { outcome, references } = experiment('pair', (c) => ({ ...BOTH, ...trial(c) }), {
      AB: (c) => ({ ...BOTH, ...serial(c) }),
    });
    return judgeTrial(outcome, references, accepted);
  };
  const withIds =
    (numbers: number[]): Run =>
    (c) =>
      rows(numbers.map((n) => ({ id: c.random(n) })));

  test('a duplicate ID is found among many equal rows', () => {
    expect(pair(withIds([...range(29), 3].map((n) => n + 100)), withIds(range(30))).anomaly?.kind).toBe(
      'race',
    );
    expect(pair(withIds(range(30).map((n) => n + 100)), withIds(range(30))).anomaly).toBeUndefined();
  });

  test('a row with another parent is found among many equal rows', () => {
    const children =
      (stray: number): Run =>
      (c) =>
        rows(range(30).map((n) => ({ id: c.random(n), parent: c.random(n === stray ? 98 : 99) })));
    expect(pair(children(25), children(-1)).anomaly?.kind).toBe('race');
  });

  test('each serial run may have another order of many rows', () => {
    const shuffled =
      (offset: number, wrong = -1): Run =>
      (c) => {
        const step = c.random(0) === conditions(0).random(0) ? 7 + offset : 13;
        return rows(
          range(2_000)
            .map((i) => (i * step) % 2_000)
            .map((n) => ({ id: c.random(n + offset), a: n % 50, b: n === wrong ? -1 : Math.floor(n / 50) })),
        );
      };
    expect(pair(shuffled(4), shuffled(0)).anomaly).toBeUndefined();
    expect(pair(shuffled(4, 1_234), shuffled(0)).match.mismatches[0]!.differences).toMatchObject([
      { path: 'db.t[].b' },
    ]);
  });

  test('rows with generated values may come in any order', () => {
    const numbered =
      (numbers: number[]): Run =>
      (c) =>
        rows(numbers.map((n) => ({ n, id: c.random(n) })));
    expect(pair(numbered(range(120).reverse()), numbered(range(120))).anomaly).toBeUndefined();
  });
});

test('variants with other statuses show the times, and nothing else', () => {
  const serial: Run = (c) => {
    const isFirst = c.random(1) === conditions(0).random(1);
    return { A: ok({ at: c.time(0), n: isFirst ? 1 : 5 }), B: { status: isFirst ? 404 : 200 } };
  };
  const kindWith = (n: number) =>
    judged('pair', (c) => ({ A: ok({ at: c.time(40), n }), B: { status: 404 } }), { AB: serial }).anomaly
      ?.kind;
  expect([kindWith(1), kindWith(2)]).toEqual([undefined, 'race']);
});

test('a time is learned although only the run under another seed has the same statuses', () => {
  // The test reads a row by a fixed ID, which a variant with other sequences does not create.
  const run =
    (delay: number): Run =>
    (c) => ({
      ...BOTH,
      reads: { 'GET /x/1': { status: c.sequence(1) === 1 ? 200 : 404 } },
      ...rows([{ created: c.time(delay), token: c.generator(1) }]),
    });
  expect(judged('pair', run(600), { AB: run(0) }).anomaly).toBeUndefined();
  expect(judged('pair', run(600_000), { AB: run(0) }).anomaly?.kind).toBe('race');
});

describe('an operation without an effect', () => {
  const sold = (stock: number) => ok({ status: 'sold', stock, errors: null, notes: [] });
  const serial = {
    AB: () => ({ A: sold(4), B: sold(3), ...read(3) }),
    A: () => ({ A: sold(4), ...read(4) }),
  };
  const kindWith = (B: Response) =>
    judged('pair', () => ({ A: sold(4), B, ...read(4) }), serial).anomaly?.kind;

  test.each<[string, Response, string | undefined]>([
    ['a conflict', { status: 409 }, undefined],
    ['a failed validation', { status: 422 }, undefined],
    [
      'a refusal in a list',
      ok({ status: 'sold', stock: 4, errors: null, notes: [{ code: 'CONFLICT' }] }),
      undefined,
    ],
    ['a refusal in a message', ok({ status: 'try again', stock: 4, errors: null, notes: [] }), undefined],
    ['a redirect to an error', { status: 303, location: '/form?error=1' }, undefined],
    ['an unhandled error', { status: 500 }, 'unhandled-conflict'],
    ['an acknowledgement', sold(4), 'race'],
    ['an acknowledgement with other numbers', sold(17), 'race'],
    ['an acknowledgement without its data', ok({ status: 'sold', stock: null }), 'race'],
    ['an acknowledgement with a warning', ok({ ...(sold(4).body as object), warning: 'slow' }), 'race'],
    ['an acknowledgement with another status', { ...sold(4), status: 202 }, 'race'],
    ['a refusal in other fields', ok({ reason: 'busy' }), undefined],
    ['a 403 that no serial order gives', { status: 403 }, 'race'],
    ['a 404 that no serial order gives', { status: 404 }, 'race'],
    ['a hang', { error: 'no response within 60 s' }, 'race'],
  ])('%s', (_, response, kind) => expect(kindWith(response)).toBe(kind));

  test.each<[string, object, object, object, string | undefined]>([
    [
      'in every serial response is data',
      { error: 'offline' },
      { error: 'offline' },
      { error: 'offline' },
      'race',
    ],
    ['with a list is data too', { errors: ['a'] }, { errors: ['a', 'a'] }, { errors: ['a'] }, 'race'],
    ['with a stored message is data', {}, { error: 'stored' }, { error: 'stored' }, 'race'],
    [
      'with a new message is a rejection',
      { error: 'offline' },
      { error: 'offline' },
      { error: 'busy' },
      undefined,
    ],
    [
      'that only the later operation gets is a rejection',
      {},
      { error: 'taken' },
      { error: 'taken' },
      undefined,
    ],
  ])('an error field %s', (_, first, second, concurrent, kind) => {
    const job = (attempts: number, fields: object) => ok({ attempts, ...fields });
    const state = (attempts: number) => rows([{ attempts, note: 'stored' }]);
    const { anomaly } = judged('pair', () => ({ A: job(1, first), B: job(1, concurrent), ...state(1) }), {
      AB: () => ({ A: job(1, first), B: job(2, second), ...state(2) }),
      BA: () => ({ B: job(1, first), A: job(2, second), ...state(2) }),
      A: () => ({ A: job(1, first), ...state(1) }),
    });
    expect(anomaly?.kind).toBe(kind);
  });

  test('another flag in the response to a GET is no refusal', () => {
    const [usual, wrong] = [ok({ inStock: true }), ok({ inStock: false })];
    const serial = { AB: () => ({ A: usual, B: usual }), A: () => ({ A: usual }) };
    const { outcome, references } = experiment('pair', () => ({ A: usual, B: wrong }), serial);
    const kindOn = (route: string) =>
      judgeTrial(
        { ...outcome, participants: outcome.participants.map((one) => ({ ...one, route })) },
        references,
        [],
      ).anomaly?.kind;
    expect([kindOn('POST /x'), kindOn('GET /x')]).toEqual([undefined, 'race']);
  });

  test('a refusal that has an effect is a race', () => {
    expect(judged('pair', () => ({ A: sold(4), B: ok('sorry'), ...read(3) }), serial).anomaly?.kind).toBe(
      'race',
    );
  });

  test('its effect is unknown if some data was not read', () => {
    const { anomaly } = judged('pair', () => ({ A: sold(4), B: { status: 500 }, ...read(4) }), serial, {
      unread: ['the table t'],
    });
    expect(anomaly?.message).toContain('Its effect is unknown, because Momus cannot read the table t.');
  });
});

describe('bookkeeping after an interruption', () => {
  const serial = { A: () => ({ A: ok(), ...rows([{ order: 1, attempts: 1 }]) }), '': () => ({}) };
  const FAILED = { A: { status: 500 } };
  const changed = (table: string, row: unknown) => ({ tables: { [table]: { added: [row], removed: [] } } });

  test.each([
    ['cache.rate', { key: 'rate', value: 1, $expires: '2026-01-05T10:00:00Z' }],
    ['api.files/#.tmp', { path: 'a1.tmp', content: '' }],
  ])('%s is a note', (table, row) => {
    const { anomaly, match } = judged('interruption', () => ({ ...FAILED, ...changed(table, row) }), serial);
    expect([anomaly, match.harmless]).toEqual([undefined, [table]]);
  });

  test.each([
    ['GET /x', 'nothing', undefined],
    ['GET /x', 'a row', 'half-done'],
    ['POST /x', 'nothing', 'half-done'],
  ])('a further request to another host, from %s that stores %s', (route, stored, kind) => {
    const { outcome, references } = experiment(
      'interruption',
      () => ({ ...FAILED, requests: { oauth: ['POST /token'] } }),
      stored === 'nothing' ? { ...serial, A: () => ({ A: ok() }) } : serial,
    );
    const participants = [{ ...outcome.participants[0]!, route }];
    expect(judgeTrial({ ...outcome, participants }, references, []).anomaly?.kind).toBe(kind);
  });

  test('repeated requests to another host can be accepted without hiding a missing one', () => {
    const sending =
      (...paths: string[]) =>
      () => ({ A: ok(), requests: { crm: paths } });
    const kindOf = (trial: Run, accepted: string[]) => {
      const { outcome, references } = experiment('interruption', trial, { A: sending('/a', '/b') });
      return judgeTrial(outcome, references, accepted).anomaly?.kind;
    };
    const repeats = ['requests.crm[].repeats'];
    expect(kindOf(sending('/a', '/a', '/b'), [])).toBe('half-done');
    expect(kindOf(sending('/a', '/a', '/b'), repeats)).toBeUndefined();
    expect(kindOf(sending('/a', '/a'), repeats)).toBe('half-done');
  });

  test('a further query makes a violation doubtful only if nothing else differs', () => {
    const sending = (queries: number[], ...paths: string[]) => ({
      A: ok(),
      requests: { tax: paths },
      queries: { tax: queries },
    });
    const doubtOf = (trial: State) =>
      judged('interruption', () => trial, { A: () => sending([0], '/quote', '/file') }).doubt;
    expect(doubtOf(sending([0, 1], '/quote', '/quote', '/file'))).toContain('POST requests to tax');
    expect(doubtOf(sending([0, 1], '/quote', '/quote', '/file', '/file'))).toBeUndefined();
    expect(doubtOf({ ...sending([0, 1], '/quote', '/quote', '/file'), ...rows([{ a: 1 }]) })).toBeUndefined();
  });

  function verdictOf(trial: Run) {
    const { outcome, references } = experiment('interruption', trial, serial);
    const history = new HistoryBuilder();
    for (const [f, value] of Object.entries({
      'trial/outcome': outcome,
      'trial/references': { references },
    }))
      history.append({ time: 0, process: 'nemesis', type: 'info', f, value });
    return { verdicts: [serialVerdict(history.build(), [])] };
  }

  test('a difference that lasts is a finding, and the narrowest path that explains it is suggested', () => {
    const finding = verdictOf(() => ({ ...FAILED, ...rows([{ order: 1, attempts: 2 }]) }));
    expect(finding.verdicts[0]!.anomalies[0]!.kind).toBe('half-done');
    expect(suggestionFor(finding, [finding])[1]).toBe(
      '  accept: { "difference:db.t[].attempts": "the reason" }',
    );
  });

  test('a path on which another finding rests is not suggested', () => {
    const [one, other] = [
      { order: 1, attempts: 2 },
      { order: 2, attempts: 3 },
    ].map((row) => verdictOf(() => ({ ...FAILED, ...rows([row]) })));
    expect(suggestionFor(one!, [one!, other!])).toEqual([]);
  });
});

describe('files whose names look like those of temporary files', () => {
  const TABLE = 'api.files/#.tmp';
  const withFile = (content: string) => () => ({
    ...BOTH,
    tables: { [TABLE]: { added: [{ path: '17.tmp', content }], removed: [] } },
  });

  test('are reported as not compared if serial runs keep some of them', () => {
    expect(judged('pair', withFile('one'), { AB: withFile('two') }).match.ambiguous).toEqual([TABLE]);
    expect(judged('pair', withFile('one'), { AB: () => BOTH }).match.ambiguous).toEqual([]);
  });

  test('are compared if they were only deleted by the other operation', () => {
    const kindOf = (content: string) => {
      const { outcome, references } = experiment('pair', withFile(content), {
        AB: () => BOTH,
        BA: withFile('whole'),
      });
      const runs = references.map((run) => (run.order === 'BA' ? { ...run, temporary: [] } : run));
      return judgeTrial(outcome, runs, []).anomaly?.kind;
    };
    expect([kindOf('whole'), kindOf('half')]).toEqual([undefined, 'race']);
  });
});

describe('a burst', () => {
  /** Each word of `script` is a call with its time in seconds. `!` marks an error. */
  function kindOf(script: string, status: number, usualSeconds: number) {
    const calls = script.split(' ').map((word) => {
      const [, transaction, error, seconds] = /(\w+)(!?)@(.*)/.exec(word)!;
      return {
        from: 'api',
        to: 'db',
        transaction,
        time: Number(seconds) * 1e9,
        result: error ? { error } : {},
      };
    });
    const more = { mode: 'burst', calls, usualDuration: usualSeconds * 1e9 };
    return judged('interruption', () => ({ A: { status } }), {}, more).anomaly?.kind;
  }

  test('fails if its transactions wait for the timeout of their pool', () => {
    expect(kindOf('begin@0 begin@0 inside@0 rollback@5 commit@5', 500, 0.01)).toBe('race');
    expect(kindOf('begin@0 begin@0 inside@0 rollback@5 commit@5', 200, 0.01)).toBe('race');
  });

  test.each([
    ['sheds load', 'begin@0 begin@0 commit@5 commit@5', 503, 0.01],
    ['has a lock timeout', 'begin@0 begin@0 inside!@0 rollback@5 commit@5', 503, 0.01],
    ['is slow anyway', 'begin@0 begin@0 rollback@5 commit@5', 500, 5],
    ['has one slow transaction', 'begin@0 begin@0 commit@0 rollback@5', 500, 0.01],
    ['rejects requests late', 'begin@0 begin@0 rollback@5 commit@5', 409, 0.01],
  ])('passes if the service %s', (_, script, status, usualSeconds) => {
    expect(kindOf(script, status, usualSeconds)).toBeUndefined();
  });
});

test('a field that counts all requests is ignored, but data that increases is not', () => {
  const numbered =
    (name: string, [a, b, last]: number[]): Run =>
    () => ({ A: ok({ [name]: a }), B: ok({ [name]: b }), ...read({ [name]: last }) });
  const kindOf = (name: string, trial: number[], serial: number[]) =>
    judged('pair', numbered(name, trial), { AB: numbered(name, serial) }).anomaly?.kind;
  expect(
    judged('pair', numbered('requestId', [2, 1, 3]), { AB: numbered('requestId', [1, 2, 3]) }).match,
  ).toMatchObject({
    mismatches: [],
    volatile: ['POST /x.body.requestId', 'GET /x.body.requestId'],
  });
  expect(kindOf('requestId', [2, 1, 3], [1, 2, 3])).toBeUndefined();
  expect(kindOf('requestId', [1, 1, 1], [1, 2, 2])).toBe('race');
  expect(kindOf('amount', [1, 2, 2], [1, 2, 3])).toBe('race');
});

test('a run under another seed shows generated values although it makes other reads', () => {
  const run =
    (n: number): Run =>
    (c) => ({
      ...BOTH,
      ...rows([{ salt: c.generator(n) }]),
      ...(c.generator(1) === conditions(0).generator(1) && read(1)),
    });
  expect(judged('pair', run(2), { AB: run(1) }).anomaly).toBeUndefined();
});

test.each([
  ['a lease that the retry completes', null, undefined, [['claim', 'db.t']]],
  ['a finished row', 'done', 'half-done', undefined],
])('an interruption leaves %s', (_, response, kind, leniencies) => {
  const row = { key: 'k', at: conditions(0).time(0) };
  const { outcome, references } = experiment(
    'interruption',
    () => ({ A: { status: 500 }, ...rows([{ ...row, response }]) }),
    { '': () => ({}) },
  );
  const retried = <T extends Pick<Reference, 'observations'>>(run: T): T => ({
    ...run,
    observations: [...run.observations, observed({ A: ok(), ...rows([{ ...row, response: 'done' }]) })],
  });
  const { anomaly, match } = judgeTrial(retried(outcome), references.map(retried), []);
  expect([anomaly?.kind, match.leniencies]).toEqual([kind, leniencies]);
});
