import { DEFAULT_BUDGET, type Validity } from '../../../checkers/checker.ts';
import { runCheckers, together } from '../../../checkers/compose.ts';
import type { History } from '../../../histories/history.ts';
import { type Guarantee, type RandomStream, randomOf } from '../../../src/index.ts';
import { checkersFor } from '../../../workloads/guarantees/checkers-for.ts';
import type { GUARANTEE_TABLE } from '../../../workloads/guarantees/table.ts';
import type { StoryOp } from '../../checkers/story.ts';
import { HANDLERS } from './run-store.ts';

export type TableWorkload = keyof typeof GUARANTEE_TABLE;

export interface TimedOp extends StoryOp {
  readonly process: number;
  readonly from: number;
  readonly to: number;
}

type Draw = (random: RandomStream, n: number) => { f: string; key?: number; value: unknown };

const READ = { f: 'read', value: null };

const transaction =
  (write: string): Draw =>
  (random, n) => ({
    f: 'txn',
    value: Array.from({ length: random.between(1, 3) }, (_, i) =>
      random.chance(0.55) ? ['r', random.int(2), null] : [write, random.int(2), 10 * n + i],
    ),
  });

/** Draws the operation number `n`, counted from 1. */
const DRAWS: Record<TableWorkload, Draw> = {
  register(random, n) {
    const f = random.pick(['read', 'read', 'read', 'write', 'write', 'write', 'cas', 'cas', 'cas', 'delete']);
    return {
      f,
      key: Number(random.chance(0.3)),
      value: f === 'cas' ? [random.int(n) || null, n] : f === 'write' ? n : null,
    };
  },
  cap: (random, n) => (random.chance(0.5) ? READ : { f: 'write', value: n }),
  set: (random, n) => (random.chance(0.5) ? READ : { f: 'add', value: n }),
  counter: (random) => (random.chance(0.5) ? READ : { f: 'add', value: random.pick([-4, 1, 2, 2, 6]) }),
  append: transaction('append'),
  sql: transaction('append'),
  'rw-register': transaction('w'),
  'long-fork': (random, n) => ({
    f: 'txn',
    value: n <= 4 && random.chance(0.7) ? [['w', n, 1]] : [1, 2, 3, 4].map((key) => ['r', key, null]),
  }),
  bank: (random, n) =>
    random.chance(0.5) ? READ : { f: 'transfer', value: { from: 0, to: 1 + random.int(2), amount: 10 * n } },
  queue: (random, n) => (random.chance(0.5) ? { f: 'dequeue', value: null } : { f: 'enqueue', value: n }),
  lock: (random, n) => ({ f: random.pick(['acquire', 'release', 'write']), key: 0, value: { token: n } }),
  likes: (random) => ({ f: random.pick(['add', 'remove', 'contains']), key: 0, value: random.int(2) }),
};

/**
 * A few concurrent operations on an unreliable store, in invocation order. Depending on the seed, reads miss, repeat or reorder
 * updates, operations take effect outside their intervals, failed updates take effect, and mismatches are invented.
 */
export function randomOperations(workload: TableWorkload, seed: number, maxLength = 7): TimedOp[] {
  const random = randomOf(seed).fork(workload);
  const [missRate, errorRate, drift] = [
    random.pick([0, 0.2, 0.4]),
    random.pick([0, 0, 0.15]),
    random.pick([0, 0, 40]),
  ];
  const clients = Array.from({ length: random.between(1, 4) }, (_, process) => ({ process, time: 0 }));
  const calls = Array.from({ length: random.between(3, maxLength) }, (_, i) => {
    const client = random.pick(clients);
    const { process } = client;
    const from = client.time + random.between(1, 9);
    const to = (client.time = from + random.pick([2, 5, 30]));
    const outcome = random.chance(0.8) ? 'ok' : random.pick(['info', 'info', 'fail'] as const);
    if (outcome === 'info') client.process += clients.length;
    const at = from + random.float() * (to - from + drift);
    return {
      ...DRAWS[workload](random, i + 1),
      process,
      node: `n${process % clients.length}`,
      from,
      to,
      at,
      outcome,
    } as const;
  });
  const log: [key: unknown, value: unknown][] = [];
  const operations = calls
    .sort((a, b) => a.at - b.at)
    .map(({ value, at: _, ...call }): TimedOp => {
      const view = log.filter(() => !random.chance(missRate));
      const updates: typeof log = [];
      const completion = HANDLERS[workload]!({ ...call, value } as never, {
        read(key) {
          const values = [...view, ...updates].flatMap(([other, update]) => (other === key ? [update] : []));
          return random.chance(errorRate)
            ? random.pick([
                values.toReversed(),
                values.slice(1),
                values.slice(0, -1),
                [...values, ...values.slice(-1)],
              ])
            : values;
        },
        write: (key, update) => updates.push([key, update]),
      }) as { type: 'ok' | 'fail'; value?: unknown; error?: string };
      const op = { ...call, argument: value };
      if (call.f === 'cas' && call.outcome === 'ok' && random.chance(3 * errorRate))
        return { ...op, outcome: 'fail', error: 'mismatch' };
      if (random.chance({ ok: 1, info: 0.6, fail: 3 * errorRate }[call.outcome])) log.push(...updates);
      if (call.outcome !== 'ok') return { ...op, error: 'unavailable' };
      return {
        ...op,
        outcome: completion.type,
        result: completion.value,
        ...(completion.error && { error: completion.error }),
      };
    });
  return operations.sort((a, b) => a.from - b.from);
}

/** The combined result of the checkers that these guarantees select. */
export function validityUnder(
  workload: TableWorkload,
  guarantees: readonly Guarantee[],
  history: History,
): Validity | 'undecided' {
  const checkers = checkersFor(workload, { guarantees, inTime: [] }).filter(
    ({ covers }) => covers?.length !== 0,
  );
  const verdicts = runCheckers(checkers, history, { budget: DEFAULT_BUDGET }).filter(
    ({ code }) => code !== 'unchecked-operations',
  );
  const valid = together(verdicts.map((verdict) => verdict.valid));
  return valid === true && verdicts.some(({ details }) => details?.isUndecided) ? 'undecided' : valid;
}

export function describeOperations(operations: readonly TimedOp[]): string {
  return operations
    .map(
      ({ process, node, from, to, f, key = '', argument, result, outcome, error = '' }) =>
        `${process} ${node} ${from}-${to} ${f} ${key} ${JSON.stringify(result ?? argument)} ${outcome} ${error}`,
    )
    .join('\n');
}
