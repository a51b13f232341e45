import type { Campaign, CampaignTest } from '../../core/spec/campaign/campaign.ts';
import { seedRange } from '../../core/spec/campaign/seed-plan.ts';
import type { Registry } from '../../core/spec/registry.ts';
import { resolveSpec } from '../../core/spec/resolve.ts';
import { worldsOf } from '../../core/world/system.ts';

/** How many seeds each test of the built-in campaign gets. */
export interface TestSeeds {
  /** For a correct system, which must pass under every seed. */
  readonly right: number;
  /** For a system with a seeded bug, which at least one seed must find. */
  readonly bug: number;
}

/**
 * Builds a campaign over all simulated systems. Each correct system must pass each of its workloads, and each seeded bug
 * must be found.
 */
export function builtInCampaign(registry: Registry, { right, bug: bugSeeds }: TestSeeds): Campaign {
  const simulated = Object.values(registry.systems).filter((system) => worldsOf(system)[0] === 'sim');
  const tests = simulated.flatMap(({ name: system, bugs, serves }): CampaignTest[] => [
    ...Object.keys(serves).map((workload) => ({
      resolved: resolveSpec({ system, workload, seed: 1 }, registry),
      seeds: seedRange(1, right),
    })),
    ...Object.keys(bugs).map((bug) => ({
      resolved: resolveSpec({ system, bugs: [bug], seed: 1 }, registry),
      seeds: seedRange(1, bugSeeds),
      maxFailures: 1,
    })),
  ]);
  return { name: 'built-in', tests, stop: {}, expect: 'bugs-found' };
}
