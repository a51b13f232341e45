import { encodeEvent } from '../histories/encode.ts';
import { resolveSpec } from '../src/core/spec/resolve.ts';
import { SECOND } from '../src/core/world/nanos.ts';
import { worldsOf } from '../src/core/world/system.ts';
import { judge } from '../src/run/judging/judge.ts';
import { performTest } from '../src/run/perform/perform-test.ts';
import { registry } from '../src/run/registry.ts';
import { cpuSeconds, isWanted } from './measuring.ts';

const SHORT = 30 * SECOND;

/** Runs each workload on each algorithm that serves it, without faults, for 30 s and for ten times as long. */
export async function benchWorkloadGrowth(print: (line: string) => void): Promise<void> {
  const algorithms = Object.values(registry.systems).filter(
    (system) => system.lecture !== 'real servers' && worldsOf(system)[0] === 'sim',
  );
  const pairs = algorithms.flatMap(({ name, serves }) =>
    Object.keys(serves).map((workload) => [name, workload] as const),
  );
  for (const [system, workload] of pairs) {
    const what = `duration, ${workload} on ${system}`;
    if (!isWanted(what)) continue;
    // The first run compiles the code.
    await costsOf(system, workload, SHORT);
    const [short, long] = [
      await costsOf(system, workload, SHORT),
      await costsOf(system, workload, 10 * SHORT),
    ];
    const ratios = Object.entries(long).map(
      ([cost, value]) => `${cost} ${value.toFixed(2)} (${(value / short[cost]!).toFixed(1)} x)`,
    );
    print(`${what}: ${ratios.join(', ')}`);
  }
}

async function costsOf(system: string, workload: string, timeLimit: number): Promise<Record<string, number>> {
  const resolved = resolveSpec({ system, workload, timeLimit, nemeses: [], seed: 1 }, registry);
  let performed!: Awaited<ReturnType<typeof performTest>>;
  const run = await cpuSeconds(async () => (performed = await performTest(resolved)));
  const check = await cpuSeconds(() => judge(resolved, performed));
  let bytes = 0;
  for (let i = 0; i < performed.history.length; i++) bytes += encodeEvent(performed.history, i).length;
  return { 'CPU s to run': run, 'CPU s to check': check, 'MB of history': bytes / 1e6 };
}
