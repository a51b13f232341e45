import type { CampaignTest, Guidance, RunParts } from '../../../core/spec/campaign/campaign.ts';
import { startsSlowly } from '../../../run/snapshots/boot.ts';
import type { Tally } from '../tally.ts';

/** The number of runs that share a boot of slow servers, on each thread. Fewer would spend much of the time on boots, and more would try few settings. */
const RUNS_PER_BOOT = 8;

interface Situation {
  readonly tests: readonly CampaignTest[];
  /** The draws of the runs in progress. */
  readonly active: readonly RunParts[];
  readonly threads: number;
  /** Default: a new draw. */
  readonly avoided?: Guidance['avoided'] | undefined;
}

/** Guides the next draw of a general campaign by its results so far. */
export function guidanceFrom(tally: Tally, { tests, active, threads, avoided }: Situation): Guidance {
  const { draws, avoidance, hasSlowStart } = tally;
  const scenarioRuns = new Map(draws.scenarioRuns);
  for (const { scenario } of active) scenarioRuns.set(scenario, (scenarioRuns.get(scenario) ?? 0) + 1);
  const held = active.flatMap(({ faults = [] }) => faults);
  const pending = draws.pendingIn(tests).filter((fault) => !held.includes(fault));
  // The survey begins where earlier campaigns have left off.
  const untried = pending.filter((fault) => !draws.surveyedEarlier.has(fault));
  const isSlow =
    hasSlowStart || tests.some(({ resolved }) => resolved.kind === 'system' && startsSlowly(resolved));
  // Each thread has its own snapshots.
  const bootOf = (boot: string) => Math.floor((draws.bootRuns.get(boot) ?? 0) / (RUNS_PER_BOOT * threads));
  return {
    scenarioRuns,
    earlierScenarioRuns: draws.earlierScenarioRuns,
    pendingFaults: new Set(untried.length > 0 ? untried : pending),
    avoided: avoided ?? avoidance.draw(),
    ...(isSlow && { bootOf }),
  };
}
