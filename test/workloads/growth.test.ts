import { expect, test } from 'vitest';
import { randomOf } from '../../src/core/world/random.ts';
import { registry } from '../../src/run/registry.ts';

/** The total size of all whole reads among a workload's first operations, if each other operation adds an element. */
function elementsRead(name: string, read: string, operations: number): number {
  const workload = registry.workloads[name]!;
  const parameters = Object.fromEntries(
    Object.entries(workload.parameters).map(([key, one]) => [key, one.default]),
  );
  const generator = workload.generator({
    nodes: ['n1', 'n2'],
    functions: ['add', 'read'],
    parameters,
  } as never);
  const context = { random: randomOf('growth'), free: [0], now: 0, processOf: () => 0 };
  let total = 0;
  for (let i = 0; i < operations; i++)
    if (JSON.stringify(generator.next(context as never)).includes(`"${read}"`)) total += i;
  return total;
}

test.each([
  ['broadcast', 'log'],
  ['events', 'log'],
  ['set', 'read'],
  ['replicated-set', 'read'],
])('the history of %s grows linearly', (name, read) => {
  const ratio = elementsRead(name, read, 100_000) / elementsRead(name, read, 10_000);
  expect(ratio).toBeGreaterThan(5);
  expect(ratio).toBeLessThan(15);
});
