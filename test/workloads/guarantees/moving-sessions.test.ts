// @module-tag slow
// @module-tag randomized

import { expect, test } from 'vitest';
import { blindSpotsIn, unreachedIn } from '../../../checkers/blind-spot.ts';
import { SESSION_GUARANTEES } from '../../../checkers/causal/session-guarantees.ts';
import type { History } from '../../../histories/history.ts';
import { scriptOf } from '../../../src/run/perform/script-of.ts';
import { seeds } from '../../effort.ts';
import { type Handler, register, runStore, type Store } from './run-store.ts';

const ACROSS = 'sessions-across-nodes';
const CAUSAL: Store = {
  workload: 'register',
  functions: ['read', 'write'],
  level: 'causal',
  safety: ['causal', ACROSS],
  hasTokens: true,
};
const FUNCTIONS = {
  register: ['read', 'write'],
  set: ['add', 'read'],
  append: ['txn'],
  'rw-register': ['txn'],
};

/** The largest number of nodes on which one process invoked `f` before the final reads. */
function nodesPerProcess(history: History, f: string): number {
  const events = [...history];
  const ops = events
    .slice(
      0,
      events.findIndex((op) => op.f === 'heal'),
    )
    .filter((op) => op.f === f);
  const nodesOf = (process: unknown) =>
    new Set(ops.filter((op) => op.process === process).map(({ node }) => node));
  return Math.max(...ops.map(({ process }) => nodesOf(process).size));
}

for (const [workload, functions] of Object.entries(FUNCTIONS)) {
  test.each(['sequential', 'causal', ...SESSION_GUARANTEES] as const)(
    `${workload}: %s across nodes needs tokens`,
    async (name) => {
      const level = name === 'causal' || name === 'sequential' ? name : [name];
      const store: Store = { workload, functions, level, safety: [name, ACROSS] };
      for (const seed of seeds(1)) {
        const { problems, evidence } = await runStore({ ...store, hasTokens: true }, seed);
        expect([problems, evidence.guarantees]).toEqual([[], { [name]: true, [ACROSS]: true }]);
      }
      const { verdicts } = await runStore(store, 1);
      expect(verdicts[0]!.valid).toBe(false);
    },
  );
}

test('without the declaration, clients stay on their nodes and get no token', async () => {
  const handler: Handler = (op, txn) => ('session' in op ? { type: 'ok', value: -1 } : register(op, txn));
  const { valid, history } = await runStore({ ...CAUSAL, safety: ['causal'], handler }, 1);
  expect([valid, nodesPerProcess(history, 'write')]).toEqual([true, 1]);
});

test('monotonic writes alone move only the writes', async () => {
  const { history } = await runStore({ ...CAUSAL, safety: ['monotonic-writes', ACROSS] }, 1);
  expect([nodesPerProcess(history, 'read'), nodesPerProcess(history, 'write')]).toEqual([1, 3]);
});

test('each process starts without a token, and the final reads use a new process on each node', async () => {
  const isFirst: boolean[] = [];
  const handler: Handler = (op, txn) => {
    isFirst.push(op.session === undefined);
    return register(op, txn);
  };
  const script = {
    faults: [],
    operations: ['n1', 'n2'].map((node, i) => ({
      at: i * 1e8,
      thread: 0,
      f: 'write',
      key: 'x0',
      value: i + 1,
      node,
    })),
  };
  const { history } = await runStore({ ...CAUSAL, handler }, 1, {
    concurrency: 1,
    workloadParameters: { keys: 1 },
    script,
  });
  expect([...history].filter(({ type }) => type === 'ok').map(({ process }) => process)).toEqual([
    0, 0, 1, 2, 3,
  ]);
  expect(isFirst).toEqual([true, false, true, true, true]);
});

test('a script repeats the moves, with or without tokens', async () => {
  const { history, spec, kinds } = await runStore({ ...CAUSAL, hasTokens: false }, 1);
  const input = { script: JSON.parse(JSON.stringify(scriptOf(history, spec))) };
  expect(kinds).toContain('read-your-writes');
  expect((await runStore({ ...CAUSAL, hasTokens: false }, 1, input)).kinds).toContain('read-your-writes');
  expect((await runStore(CAUSAL, 1, input)).problems).toEqual([]);
});

test.each<[string, Partial<Store>]>([
  ['no guarantee about sessions', { safety: ['eventual', ACROSS] }],
  ['on two nodes', { handler: (op, txn) => ({ ...register(op, txn), node: 'n1' }) }],
])('an untested claim is a blind spot: %s', async (text, store) => {
  const { evidence } = await runStore({ ...CAUSAL, ...store }, 1);
  expect(evidence.guarantees![ACROSS]).toBe(false);
  expect([...blindSpotsIn(evidence), ...unreachedIn(evidence)]).toContainEqual({
    name: `unchecked-guarantee:${ACROSS}`,
    text: expect.stringContaining(text),
  });
});

test('a token must be JSON data', async () => {
  const handler: Handler = (op, txn) => ({ ...register(op, txn), session: new Map() });
  await expect(runStore({ ...CAUSAL, hasTokens: false, handler }, 1)).rejects.toThrow('session token');
});
