// @module-tag slow
// @module-tag randomized
import { expect, test } from 'vitest';
import type { History } from '../../histories/history.ts';
import type { Planned } from '../../src/core/generator/generator.ts';
import { rebound } from '../../src/core/generator/rebound.ts';
import { simulateGenerator } from '../../src/core/generator/simulate.ts';
import { timeline } from '../../src/core/generator/timeline.ts';
import { resolveSpec } from '../../src/core/spec/resolve.ts';
import type { SpecInput } from '../../src/core/spec/schema.ts';
import type { TestSpec } from '../../src/core/spec/test-spec.ts';
import type { Completion } from '../../src/core/world/client.ts';
import { randomOf } from '../../src/core/world/random.ts';
import { worldsOf } from '../../src/core/world/system.ts';
import { runSpec } from '../../src/run/perform/run-spec.ts';
import { scriptOf } from '../../src/run/perform/script-of.ts';
import { registry } from '../../src/run/registry.ts';
import { seeds } from '../effort.ts';
import { nightlyUnless } from '../suite/tags.ts';
import { HANDLERS, type Handler, runStore, type Store } from './guarantees/run-store.ts';

/** The script of a run without its faults, and without a fifth of its operations. */
function thinned(history: History, spec: TestSpec): Pick<SpecInput, 'script'> {
  const random = randomOf(spec.seed).fork('thinning');
  const operations = scriptOf(history, spec).operations.filter(() => random.chance(0.8));
  return { script: JSON.parse(JSON.stringify({ operations, faults: [] })) };
}

const CASES = Object.values(registry.systems)
  .filter((system) => worldsOf(system)[0] === 'sim')
  .flatMap(({ name: system, serves }) => Object.keys(serves).map((workload) => ({ system, workload })));

for (const { system, workload } of CASES)
  test(
    `a part of a run of ${workload} does not blame ${system}`,
    nightlyUnless(system === 'raft' && workload === 'kafka'),
    async () => {
      for (const seed of seeds(1)) {
        const input = { system, workload, seed, timeLimit: 3e9 };
        const { history, outcome } = await runSpec(resolveSpec(input, registry));
        const part = await runSpec(resolveSpec({ ...input, ...thinned(history, outcome.spec) }, registry));
        const violations = part.outcome.verdicts.filter(({ valid }) => valid === false);
        expect(violations.map(({ anomalies }) => anomalies[0]?.message)).toEqual([]);
      }
    },
  );

/** Returns each log from one message before the requested offset if `repeats` is set. */
const logs =
  (repeats: boolean): Handler =>
  ({ f, value }, txn) => {
    if (f === 'assign') return { type: 'ok', value };
    const [[, target, message]] = value;
    if (f === 'send') {
      const offset = txn.read(target).length;
      txn.write(target, message);
      return { type: 'ok', value: [[f, target, [offset, message]]] };
    }
    const polled = Object.entries<number>(target).map(([log, from]) => {
      const messages = [...txn.read(log).entries()];
      return [log, messages.slice(repeats && from > 0 && from < messages.length ? from - 1 : from)];
    });
    return { type: 'ok', value: [[f, Object.fromEntries(polled)]] };
  };

const KAFKA: Store = {
  workload: 'kafka',
  functions: ['assign', 'send', 'poll'],
  level: 'linearizable',
};
const LOCK: Store = {
  workload: 'lock',
  functions: ['acquire', 'write', 'release'],
  level: 'linearizable',
  safety: ['mutual-exclusion', 'fencing'],
};
const constantTokens: Handler = (op, txn) => {
  const completion = HANDLERS.lock!(op, txn);
  return op.f === 'acquire' && completion.type === 'ok' ? { type: 'ok', value: { token: 1 } } : completion;
};

test.each([
  ['nonmonotonic-poll', { ...KAFKA, handler: logs(false) }, logs(true)],
  ['repeated-token', LOCK, constantTokens],
])(
  'a script repeats its run, and a part of it shows %s only if the store has that bug',
  async (kind, store, bug) => {
    const input = { rate: 60 };
    const { history, spec } = await runStore(store, 1, input);
    const script = scriptOf(history, spec);
    const repeated = await runStore(store, 1, { ...input, script: JSON.parse(JSON.stringify(script)) });
    expect(scriptOf(repeated.history, spec)).toEqual(script);
    const part = { ...input, ...thinned(history, spec) };
    expect((await runStore(store, 1, part)).kinds).toEqual([]);
    expect((await runStore({ ...store, handler: bug }, 1, part)).kinds).toContain(kind);
  },
);

type Step = [f: string, value: unknown];

/** The invocations of one client that plays a script. */
function invocationsOf(workload: string, steps: Step[], complete: (op: Planned) => Completion): Step[] {
  const options = { concurrency: 2, functions: [], guarantees: [], nodes: [], inTime: [], parameters: {} };
  const script = timeline(steps.map(([f, value]) => ({ at: 0, thread: 0, f, key: 1, value })));
  const events = simulateGenerator(rebound(script, registry.workloads[workload]!.rebinding!(options)), {
    concurrency: 2,
    complete: (op) => ({ after: 1, ...complete(op) }),
  });
  return events.filter(({ type }) => type === 'invoke').map(({ f, value }) => [f, value]);
}

test('a script uses the granted token, and releases a lock before it acquires it again', () => {
  const steps: Step[] = [
    ['release', 3],
    ['acquire', null],
    ['write', { token: 3, value: 1 }],
    ['acquire', null],
  ];
  expect(invocationsOf('lock', steps, () => ({ type: 'ok', value: { token: 7 } }))).toEqual([
    ['acquire', null],
    ['write', { token: 7, value: 1 }],
    ['release', 7],
    ['acquire', null],
  ]);
});

test('a script skips a poll whose logs cannot be assigned', () => {
  const poll: Step = ['poll', [['poll', { log0: 4 }]]];
  expect(invocationsOf('kafka', [poll], () => ({ type: 'fail' }))).toEqual([['assign', ['log0']]]);
});

test.each([
  ['ok', ['grant', 'renew']],
  ['fail', ['grant']],
] as const)('a script renews a lease only if its grant succeeded: %s', (type, expected) => {
  const steps: Step[] = [
    ['grant', { ttl: 1 }],
    ['renew', null],
  ];
  expect(invocationsOf('lease', steps, () => ({ type })).map(([f]) => f)).toEqual(expected);
});

test('a script reads no future revision from a store that need not reject it', () => {
  const steps: Step[] = [
    ['put', { value: 1 }],
    ['get', 9],
    ['get', 2],
  ];
  const invocations = invocationsOf('watch', steps, () => ({ type: 'ok', value: { revision: 3 } }));
  expect(invocations.slice(1).map(([, revision]) => revision)).toEqual([3, 2]);
});
