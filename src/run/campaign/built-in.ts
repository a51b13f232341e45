import type { Campaign, Cell } from '../../core/spec/campaign/campaign.ts';
import { seedRange } from '../../core/spec/campaign/seed-plan.ts';
import type { Registry } from '../../core/spec/registry.ts';
import { resolveSpec } from '../../core/spec/resolve.ts';
import { worldsOf } from '../../core/world/system.ts';

/** Numbers of seeds for each cell. */
export interface CellSeeds {
  /** Seeds of each cell with a correct system, which must pass under all of them. */
  readonly right: number;
  /** Seeds of each cell with a seeded bug, which must be found within them. */
  readonly bug: number;
}

/** A campaign over all simulated systems: with each seeded bug, which must be found, and correct with each workload, which must pass. */
export function builtInCampaign(registry: Registry, { right, bug: sought }: CellSeeds): Campaign {
  const simulated = Object.values(registry.systems).filter((system) => worldsOf(system)[0] === 'sim');
  const cells = simulated.flatMap(({ name: system, bugs, serves }): Cell[] => [
    ...Object.keys(serves).map((workload) => ({
      resolved: resolveSpec({ system, workload, seed: 1 }, registry),
      seeds: seedRange(1, right),
    })),
    ...Object.keys(bugs).map((bug) => ({
      resolved: resolveSpec({ system, bugs: [bug], seed: 1 }, registry),
      seeds: seedRange(1, sought),
      cellFailures: 1,
    })),
  ]);
  return { name: 'built-in', cells, stop: {}, expect: 'bugs-found' };
}
