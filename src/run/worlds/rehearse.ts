import { UsageError } from '../../core/errors/usage-error.ts';
import { faultOfOp } from '../../core/faults/fault.ts';
import { simulateGenerator } from '../../core/generator/simulate.ts';
import { onNemesis } from '../../core/generator/threads.ts';
import type { SystemTest } from '../../core/spec/resolve.ts';
import { formatDuration, MILLISECOND } from '../../core/world/nanos.ts';
import { randomOf } from '../../core/world/random.ts';
import { planFor } from '../perform/test-plan.ts';
import { makeWorld } from './make-world.ts';

/** Maximum number of nemesis events to generate. */
const MAX_EVENTS = 2_000;

/** A dry run: prints, without running them, the commands that start the servers and inject the first fault of each kind. */
export async function rehearse(resolved: SystemTest): Promise<void> {
  const { world: kind, seed } = resolved.spec;
  if (kind !== 'running')
    throw new UsageError(
      '--dry-run: applies only to --world running, which tests servers that are already running',
    );
  const random = randomOf(seed);
  const world = await makeWorld(resolved, random);
  try {
    await world.start();
    const { nemesis } = planFor(resolved, world, random);
    const { nodes } = world;
    const events =
      nemesis === null ? [] : simulateGenerator(onNemesis(nemesis), { nodes, maxEvents: MAX_EVENTS });
    const seenKinds = new Set<string>();
    for (const { type, f, value, time } of events) {
      if (type !== 'invoke' || seenKinds.has(f)) continue;
      seenKinds.add(f);
      console.log(
        `# ${formatDuration(Math.round(time / MILLISECOND) * MILLISECOND)}: ${f} ${JSON.stringify(value)}`,
      );
      await world.inject(faultOfOp(f, value));
    }
  } finally {
    await world.stop();
  }
}
