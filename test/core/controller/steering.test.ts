import { expect, test } from 'vitest';
import { BiasedRandom } from '../../../src/core/controller/steering/biased-random.ts';
import { parseNemeses } from '../../../src/core/spec/nemesis-text.ts';
import { resolveSpec } from '../../../src/core/spec/resolve.ts';
import type { Happening } from '../../../src/core/world/happening.ts';
import { NO_STEERING, type Steering } from '../../../src/core/world/steering.ts';
import { runSpec } from '../../../src/run/perform/run-spec.ts';
import { scriptOf } from '../../../src/run/perform/script-of.ts';
import { registry } from '../../../src/run/registry.ts';

/** Kills and restarts of one node at a time, each after 0.5 to 1.5 s unless they are steered. */
async function run(steering: Partial<Steering>) {
  const nemeses = parseNemeses('kill:targets=one,interval=1s,duration=1s');
  const sizes = { nodes: 3, rate: 20, timeLimit: 10e9, settle: 0 };
  const resolved = resolveSpec(
    { system: 'raft', nemeses, ...sizes, seed: 1, steering: { ...NO_STEERING, ...steering } },
    registry,
  );
  const trace: Happening[] = [];
  const { history, outcome } = await runSpec(resolved, { onHappening: (one) => void trace.push(one) });
  const { faults } = scriptOf(history, resolved.spec);
  const waitsFor = (kind: string) =>
    faults.flatMap((fault, i) => (fault.kind === kind ? [(fault.at - (faults[i - 1]?.at ?? 0)) / 1e9] : []));
  return { faults, trace, outcome, healthy: waitsFor('process/kill'), down: waitsFor('process/start') };
}

const within = (least: number, most: number) => (times: readonly number[]) =>
  times.length > 1 && times.every((time) => time >= least && time <= most);

test('haste shortens the time between faults, and not the faults', async () => {
  const { healthy, down } = await run({ haste: 10 });
  expect(healthy).toSatisfy(within(0.05, 0.15));
  expect(down).toSatisfy(within(0.5, 1.5));
});

test('stretch lengthens the faults, and not the time between', async () => {
  const { healthy, down } = await run({ stretch: 2 });
  expect(healthy).toSatisfy(within(0.5, 1.5));
  expect(down).toSatisfy(within(1, 3));
});

test('a fault at a cue hits the node of an event just before, and never two nodes are down', async () => {
  const { faults, trace, outcome } = await run({ cues: 1 });
  const kills = faults.filter((fault) => fault.kind === 'process/kill');
  expect(kills.length).toBeGreaterThan(15);
  const nodeOf = (one: Happening) =>
    one.what === 'received' ? one.to : 'node' in one ? one.node : undefined;
  const aimed = kills.filter(({ at, node }) =>
    trace.some((one) => nodeOf(one) === node && one.time < at && at - one.time <= 1_024_000),
  );
  expect(aimed.length).toBeGreaterThan(0.9 * kills.length);
  expect(faults.map(({ kind }) => kind)).toEqual(
    faults.map((_, i) => (i % 2 ? 'process/start' : 'process/kill')),
  );
  expect(outcome.valid).toBe(true);
});

test('loaded dice favour a node only where it may be drawn, and strong numbers keep their range', () => {
  const dice = new BiasedRandom('1', null, { strong: true, node: 'n3' }).fork('nemesis');
  const draws = <T>(draw: () => T) => Array.from({ length: 200 }, draw);
  expect(new Set(draws(() => dice.pick(['n1', 'n2', 'n3'])))).toEqual(new Set(['n3']));
  expect(new Set(draws(() => dice.pick(['n1', 'n2'])))).toEqual(new Set(['n1', 'n2']));
  expect(new Set(draws(() => dice.shuffle(['n1', 'n2', 'n3']).join()))).toEqual(
    new Set(['n3,n1,n2', 'n3,n2,n1']),
  );
  const numbers = draws(() => dice.int(3));
  expect(new Set(numbers)).toEqual(new Set([0, 1, 2]));
  expect(numbers.filter((number) => number === 2).length).toBeGreaterThan(120);
});
