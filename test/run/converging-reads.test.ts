import { expect, test } from 'vitest';
import { DEFAULT_BUDGET } from '../../checkers/checker.ts';
import { runCheckers } from '../../checkers/compose.ts';
import { historyOf } from '../../histories/builder.ts';
import type { Planned } from '../../src/core/generator/generator.ts';
import { limit } from '../../src/core/generator/limits.ts';
import { sleep } from '../../src/core/generator/pace.ts';
import { phases } from '../../src/core/generator/sequence.ts';
import { simulateGenerator } from '../../src/core/generator/simulate.ts';
import { onClients } from '../../src/core/generator/threads.ts';
import { map } from '../../src/core/generator/transform.ts';
import type { SystemTest } from '../../src/core/spec/resolve.ts';
import { type LivenessGuarantee, promisesInTime } from '../../src/core/world/liveness.ts';
import { MILLISECOND, SECOND } from '../../src/core/world/nanos.ts';
import type { Guarantee } from '../../src/core/world/system.ts';
import { withConvergingReads } from '../../src/run/perform/liveness/converging-reads.ts';
import { append } from '../../workloads/append.ts';
import { compareFinale } from '../../workloads/compare-finale.ts';
import { counter } from '../../workloads/counter.ts';
import { register } from '../../workloads/register.ts';
import { set } from '../../workloads/set.ts';
import type { Workload } from '../../workloads/shared/workload.ts';
import { optionsFor } from '../workloads/options.ts';

const BOUND = 120 * SECOND;
const CLUSTER = { nodes: ['n1', 'n2', 'n3'], concurrency: 3 };

interface Claims {
  readonly guarantees?: readonly Guarantee[];
  readonly liveness?: readonly LivenessGuarantee[];
  readonly world?: string;
}

/** Runs a workload on a store whose reads miss all updates while `isStale` holds. */
function run(
  workload: Workload,
  isStale: (seconds: number, node?: string) => boolean,
  { guarantees = ['eventual'], liveness = [], world = 'sim' }: Claims = {},
): { found: string[]; seconds: number; rounds: number } {
  const options = {
    ...optionsFor(workload),
    ...CLUSTER,
    guarantees,
    inTime: [],
    functions: ['read', 'write', 'add', 'txn'],
  };
  const spec = { world, nodes: 3, settle: SECOND };
  const resolved = {
    spec,
    system: {},
    workload,
    workloadOptions: options,
    liveness: promisesInTime(liveness),
    checkers: [],
  };
  const updates = new Map<unknown, number[]>();
  let seconds = 0;
  const apply = ({ f, key, value, node }: Omit<Planned, 'thread'>): unknown => {
    if (f === 'txn')
      return (value as [string, string, number][]).map(([f, key, value]) => [
        f,
        key,
        apply({ f, key, value, node }),
      ]);
    const all = updates.get(key) ?? [];
    if (f !== 'read' && f !== 'r') {
      updates.set(key, [...all, value as number]);
      return value;
    }
    const seen = isStale(seconds, node) ? [] : all;
    if (workload === counter) return seen.reduce((sum, delta) => sum + delta, 0);
    return workload === register ? (seen.at(-1) ?? null) : seen;
  };
  const finale = withConvergingReads(
    resolved as unknown as SystemTest,
    onClients(workload.finale(options)),
    () => BOUND,
  );
  const operations = map(
    (op) => ({ ...op, node: CLUSTER.nodes[Number(op.thread)] }),
    workload.generator(options),
  );
  const plan = phases(onClients(limit(30, operations)), sleep(spec.settle), finale);
  const events = simulateGenerator(
    {
      next(context) {
        seconds = context.time / SECOND;
        return plan.next(context);
      },
      observe: plan.observe,
    },
    { ...CLUSTER, complete: (op) => ({ type: 'ok', value: apply(op), after: MILLISECOND }) },
  );
  const verdicts = runCheckers(workload.checkers(options), historyOf(events), { budget: DEFAULT_BUDGET });
  const found = new Set(verdicts.flatMap(({ anomalies }) => anomalies.map(({ kind }) => kind)));
  const rounds = events.filter(
    ({ time }, i) => i > 0 && time - events[i - 1]!.time > 50 * MILLISECOND,
  ).length;
  return { found: [...found], seconds, rounds };
}

const WORKLOADS = [register, set, counter, append, { ...set, name: './own.mjs' }];

test.each(WORKLOADS)('$name: updates may reach one replica or all of them late', (workload) => {
  expect(run(workload, (seconds, node) => seconds < 60 && node === 'n2').found).toEqual([]);
  expect(run(workload, (seconds) => seconds < 120).found).toEqual([]);
});

test.each(WORKLOADS)('$name: a replica that never catches up fails after few rounds', (workload) => {
  const { found, seconds, rounds } = run(workload, (_, node) => node === 'n2');
  expect(found).toContain('unconverged');
  expect(Math.round(seconds)).toBe(121);
  expect(rounds).toBeLessThan(15);
});

test.each(WORKLOADS)('$name: reads that agree are not repeated', (workload) => {
  expect(run(workload, () => false)).toMatchObject({ found: [], rounds: 1 });
});

test('a round that agrees by chance does not hide a stale replica', () => {
  let reads = 0;
  expect(run(set, (_, node) => node === 'n2' && reads++ % 3 === 0).found).toContain('unconverged');
});

test('a set without guarantees may show its elements late, but must not lose them', () => {
  expect(run(set, (seconds) => seconds < 60, { guarantees: [] }).found).toEqual([]);
  expect(run(set, () => true, { guarantees: [] }).found).toEqual(['lost']);
});

test('a linearizable system is read once', () => {
  const guarantees = ['linearizable', 'eventual'] as const;
  expect(run(set, (seconds) => seconds < 2, { guarantees })).toMatchObject({ found: ['lost'], rounds: 1 });
});

test('a declared bound is enforced in virtual and in real time', () => {
  const claims = (world: string, within: number): Claims => ({
    world,
    liveness: [{ property: 'convergence', given: 'always', within: within * SECOND }],
  });
  expect(run(set, (seconds) => seconds < 2, claims('sim', 1)).found).toEqual(['lost']);
  expect(run(set, (seconds) => seconds < 29, claims('linux', 30)).found).toEqual([]);
  expect(run(set, (seconds) => seconds < 31, claims('linux', 30)).found).toEqual(['lost']);
});

test.each([
  [10, [1, 1]],
  [Number.POSITIVE_INFINITY, [0, 0]],
])('compare ends with two stable dumps of a replica that lags for %d rounds', (lag, last) => {
  const finale = compareFinale({
    ...optionsFor(set),
    ...CLUSTER,
    guarantees: ['eventual'],
    convergenceBound: () => BOUND,
  });
  let dumps = 0;
  const events = simulateGenerator(onClients(finale), {
    ...CLUSTER,
    complete: ({ node }) => ({
      type: 'ok',
      value: node === 'n2' && dumps++ < lag ? 0 : 1,
      after: MILLISECOND,
    }),
  });
  const beforeRestart = events.slice(
    0,
    events.findIndex(({ f }) => f === 'restart'),
  );
  const results = beforeRestart.filter(({ type, node }) => type === 'ok' && node === 'n2');
  expect(results.slice(-2).map(({ value }) => value)).toEqual(last);
});
