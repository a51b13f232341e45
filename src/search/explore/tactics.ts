import { permittedSiteKinds, sites } from '../../../nemeses/sites.ts';
import { isAuto } from '../../core/spec/auto-world.ts';
import type { ResolvedNemesis } from '../../core/spec/resolve-nemeses.ts';
import { isFunctionTest, isUnderSwarm, type TestSpec } from '../../core/spec/test-spec.ts';
import { type Nanos, SECOND } from '../../core/world/nanos.ts';
import type { Branch, RandomStream, Seed } from '../../core/world/random.ts';
import { NO_STEERING, type Steering } from '../../core/world/steering.ts';

// These values found the most bugs per CPU second on the seeded bugs. Lists are sampled uniformly, so a repeated
// entry is more likely.

/** Run lengths, as a fraction of the time limit with a minimum. A seed that exposes a bug usually does so early. */
const LENGTHS = [
  { share: 1 / 4, least: 8 * SECOND },
  { share: 1 / 2, least: 16 * SECOND },
] as const;

/** Factors for the test's rate. Operations dominate the cost of a run, and a few are enough to expose most bugs. */
const LOADS = [1, 0.3, 0.3, 0.1, 0.1] as const;

/** The rate is never lowered below this many operations per second, so that every phase gets some operations. */
const MIN_RATE = 10;

/** Values for `haste`, `stretch` and `cues`; see `Steering`. */
const HASTES = [8, 64] as const;
/** Real programs take seconds to recover from a fault, so their faults are sped up less. */
const HASTES_OF_PROGRAMS = [1, 4, 16] as const;
const STRETCHES = [1, 1, 1, 3] as const;
const CUES = [0, 0.3] as const;

/** Fraction of multi-threaded runs that use priority scheduling. Uniform scheduling is better at races between nearby steps. */
const SHARE_OF_PRIORITIES = 0.25;

/** Fraction of the runs of real servers under a swarm that inject the swarm's kinds of faults at sites instead. */
const SHARE_OF_SITES = 0.5;

/** How long a branch runs after its branch point. */
const BRANCH_LENGTH: Nanos = 5 * SECOND;

/** A test with its steering. */
export type SteeredSpec = TestSpec & { readonly steering: Steering };

/** Returns a spec with a new seed and random steering. It never exceeds the test's rate, time limit or kinds of faults. */
export function steered(test: ExploredTest, seed: Seed, random: RandomStream): SteeredSpec {
  const { spec, servers } = test;
  const byPriorities = drawsPriorities(spec, seed, random) && spec.schedule === undefined;
  const seeded = { ...spec, seed, ...(byPriorities && { schedule: 'priorities' as const }) };
  if (isFunctionTest(spec)) return { ...seeded, steering: steeringOf(spec, HASTES_OF_PROGRAMS, random) };
  const { share, least } = random.pick(LENGTHS);
  const timeLimit = Math.min(spec.timeLimit, Math.max(least, Math.round(spec.timeLimit * share)));
  // Without faults, only concurrent operations can expose a bug, so keep the full rate.
  if (spec.nemeses.length === 0) return { ...seeded, timeLimit, steering: NO_STEERING };
  const kinds = siteKindsOf(test);
  if (kinds.length > 0 && random.chance(SHARE_OF_SITES))
    return {
      ...seeded,
      timeLimit,
      nemeses: [{ name: sites.name, parameters: { kinds } }],
      steering: NO_STEERING,
    };
  const rate = Math.min(spec.rate, Math.max(MIN_RATE, Math.round(spec.rate * random.pick(LOADS))));
  const steering = steeringOf(spec, servers ? HASTES_OF_PROGRAMS : HASTES, random);
  // Scale the burst size with the rate, so that the burst frequency is unchanged.
  const burst = spec.burst && Math.ceil((spec.burst * rate) / spec.rate);
  return { ...seeded, timeLimit, rate, ...(burst && { burst }), steering };
}

/** The faults that may be tried at sites. Actors get none, because their cues already cover each kind of message and sync. */
function siteKindsOf({ spec, servers, nemeses: [swarm] = [] }: ExploredTest): string[] {
  return servers && swarm !== undefined && isUnderSwarm(spec)
    ? permittedSiteKinds(spec.model, swarm.nemesis.uses(swarm.parameters, spec.model))
    : [];
}

function drawsPriorities(spec: TestSpec, seed: Seed, random: RandomStream): boolean {
  if (spec.world === 'virtual') return random.chance(SHARE_OF_PRIORITIES);
  // Use a forked stream, so that this draw does not affect searches in which no program is traced.
  return isAuto(spec) && random.fork(`schedule/${seed}`).chance(SHARE_OF_PRIORITIES);
}

/** The test that is explored. */
export interface ExploredTest {
  readonly spec: TestSpec;
  /** Whether the nodes of a system are real servers. */
  readonly servers?: boolean;
  readonly nemeses?: readonly ResolvedNemesis[];
  /** Adds what earlier runs have tried at sites to the spec of a run with a new seed. */
  readonly inform?: (spec: TestSpec) => TestSpec;
}

function steeringOf(spec: TestSpec, hastes: readonly number[], random: RandomStream): Steering {
  // Do not stretch faults that the user configured, which would exceed their durations, or clock drift that has an error bound.
  const mayStretch = isUnderSwarm(spec) && spec.model.clockError === undefined;
  return {
    haste: random.pick(hastes),
    stretch: mayStretch ? random.pick(STRETCHES) : 1,
    strong: random.chance(0.5),
    cues: random.pick(CUES),
    branches: [],
  };
}

/** Returns a spec that replays `parent` up to the branch point, then continues with different randomness and faults. */
export function branched({ spec }: ExploredTest, parent: SteeredSpec, branch: Branch): SteeredSpec {
  const branches = [...parent.steering.branches.filter(({ at }) => at < branch.at), branch];
  // A function test decides its own duration.
  const timeLimit = isFunctionTest(spec)
    ? spec.timeLimit
    : Math.min(spec.timeLimit, branch.at + BRANCH_LENGTH);
  return { ...parent, timeLimit, steering: { ...parent.steering, branches } };
}

/** Whether a run can branch at `time`. Faults stop at the time limit, so a longer run would not reproduce a later moment. */
export function canBranchAt(spec: TestSpec, time: Nanos): boolean {
  return time < spec.timeLimit;
}
