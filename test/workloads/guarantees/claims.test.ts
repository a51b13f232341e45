// @module-tag slow
import { expect, test } from 'vitest';
import { type Handler, register, runStore, type Store } from './run-store.ts';

const EVENTUAL: Store = {
  workload: 'register',
  functions: ['read', 'write', 'delete'],
  level: [],
  safety: ['eventual'],
};

test.each([1, 2])('a store that ignores deletions fails a short run with seed %i', async (seed) => {
  const handler: Handler = (op, txn) => (op.f === 'delete' ? { type: 'ok' } : register(op, txn));
  expect((await runStore({ ...EVENTUAL, level: 'linearizable', handler }, seed)).kinds).toEqual([
    'lost-update',
  ]);
});

test('a store that ignores a successful cas loses updates', async () => {
  const handler: Handler = (op, txn) => register(op, op.f === 'cas' ? { ...txn, write() {} } : txn);
  const store: Store = { ...EVENTUAL, functions: ['read', 'write', 'cas'], level: 'linearizable', handler };
  expect((await runStore(store, 1)).kinds).toContain('lost-update');
});

test.each([1, 6])('%i clients read many retired registers on every node', async (concurrency) => {
  const { verdicts } = await runStore(EVENTUAL, 1, { concurrency });
  const { counts, vacuous } = verdicts[0]!;
  expect(counts.keys).toBeGreaterThan(10);
  expect([counts.finalReads, vacuous]).toEqual([3 * counts.keys!, []]);
});

test("the name convergence is a guarantee, and its counterexample has the key's updates", async () => {
  const { verdicts, history } = await runStore(
    { ...EVENTUAL, level: 'diverging', safety: [], liveness: ['convergence'] },
    1,
  );
  const { key, ops } = verdicts
    .flatMap(({ anomalies }) => anomalies)
    .find(({ kind, ops }) => kind === 'unconverged' && ops.length === 5)!;
  const updates = [...history].filter((op) => op.key === key && op.f !== 'read' && op.type === 'ok');
  expect(updates.length).toBeGreaterThan(1);
  expect(ops).toEqual(expect.arrayContaining(updates.map(({ index }) => index)));
});

test('guarantees that do not imply each other are all checked', async () => {
  const store: Store = {
    workload: 'append',
    functions: ['txn'],
    level: 'serializable',
    safety: ['serializable', 'read-your-writes'],
  };
  expect((await runStore(store, 1)).kinds).toEqual(['read-your-writes']);
});

test('a stronger guarantee checks a weaker one, and a guarantee of other operations is no blind spot', async () => {
  const store: Store = {
    workload: 'counter',
    functions: ['add', 'read'],
    level: 'linearizable',
    safety: ['linearizable', 'causal', 'fencing'],
    liveness: ['progress', 'any prose'],
  };
  const { valid, evidence, verdicts } = await runStore(store, 1, { strict: true });
  expect([valid, evidence.guarantees]).toMatchObject([
    true,
    { linearizable: true, causal: true, fencing: false },
  ]);
  expect(verdicts.at(-1)).toMatchObject({ checker: 'recovery', guarantees: { progress: true } });
});

test('an untestable guarantee fails strict mode unless it is accepted, and what it implies is still checked', async () => {
  const store: Store = { ...EVENTUAL, safety: ['strong-eventual'] };
  const accept = { 'unchecked-guarantee:strong-eventual': 'another workload checks it' };
  expect((await runStore(store, 1, { strict: true })).valid).toBe('unknown');
  expect((await runStore(store, 1, { strict: true, accept })).valid).toBe(true);
  expect((await runStore({ ...store, level: 'diverging' }, 1)).kinds).toContain('unconverged');
});

const WITH_CAS: Store = { workload: 'register', functions: ['read', 'write', 'cas'], level: 'linearizable' };

test('a mismatch is not unavailability', async () => {
  const { verdicts, history } = await runStore({ ...WITH_CAS, liveness: ['availability'] }, 1);
  const { anomalies } = verdicts.find(({ checker }) => checker === 'availability')!;
  expect([...history].some(({ error }) => error === 'mismatch')).toBe(true);
  expect(anomalies).toHaveLength([...history].filter(({ error }) => error === 'timeout').length);
});

test.each(['causal', 'sequential'] as const)('%s forbids a false mismatch', async (guarantee) => {
  const handler: Handler = (op, txn) =>
    op.f === 'cas' ? { type: 'fail', error: 'mismatch' } : register(op, txn);
  expect(
    (await runStore({ ...WITH_CAS, safety: [guarantee], handler }, 1, { concurrency: 1 })).kinds,
  ).toEqual(['false-mismatch']);
});

test('a cas that still compares, but can no longer write, never recovered', async () => {
  let calls = 0;
  const handler: Handler = (op, txn) => {
    const isWedged = ++calls > 100 && op.f === 'cas';
    const completion = register(op, isWedged ? { ...txn, write() {} } : txn);
    return isWedged && completion.type === 'ok' ? { type: 'fail', error: 'unavailable' } : completion;
  };
  expect(
    (await runStore({ ...WITH_CAS, liveness: ['progress'], handler }, 1, { recovery: 1e9 })).kinds,
  ).toEqual(['never-recovered']);
});

test('a misspelled liveness property is a blind spot', async () => {
  const { evidence } = await runStore({ ...EVENTUAL, liveness: ['progres'] }, 1);
  expect(evidence.vacuous).toEqual([expect.stringContaining('did you mean "progress"')]);
});
