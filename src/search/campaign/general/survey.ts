import type { CampaignTest } from '../../../core/spec/campaign/campaign.ts';
import { FAILOVERS, RECOVERIES, RETRIES, SWARM, UPGRADES } from './scenarios.ts';

/** The scenarios of the first runs. Leader churn finds most protocol bugs. Only a system that may accept conflicting writes has `partitions`. */
const OPENING = [
  UPGRADES,
  'partitions',
  'partitions',
  SWARM,
  'churn',
  FAILOVERS,
  RETRIES,
  SWARM,
  'churn',
  RECOVERIES,
  RETRIES,
];

/** The faults and operations that a swarm cannot contain, or not in full. */
const AIMED = [
  'partitions between roles',
  'single processes',
  'membership',
  'replaced disks',
  'procedures',
  'restores',
  'corruption',
];

/** Four runs try every way to depose a leader. */
const CLOSING = Array<string>(4).fill('churn');

/** About this many pending faults take effect in one swarm. */
const FAULTS_PER_RUN = 4;

/** The runs of one scenario in one test, which have finished or are in progress. */
export interface ScenarioRuns {
  readonly test: Pick<CampaignTest, 'faults'>;
  readonly scenario: string;
  readonly weight: number;
  readonly runs: number;
}

/**
 * Chooses the next run of the survey from `all`, which are in the scheduler's order. Returns undefined if the survey is over. A campaign
 * with a predecessor has a short survey.
 */
export function nextInSurvey<T extends ScenarioRuns>(
  all: readonly T[],
  pendingFaults: ReadonlySet<string>,
  isShort = false,
): T | undefined {
  const named = (name: string) => all.filter(({ scenario }) => scenario === name);
  // Swarms take the tests in turn, and the other scenarios keep to the tests that notice most.
  const swarms = named(SWARM).sort((a, b) => a.runs - b.runs || b.weight - a.weight);
  const best = (some: readonly T[]) =>
    some.find(({ weight }) => some.every((other) => other.weight < 2 * weight));
  const firstDue = (steps: readonly string[]): T | undefined =>
    steps
      .filter((step, i) => runsIn(named(step)) <= steps.slice(0, i).filter((one) => one === step).length)
      .map((step) => (step === SWARM ? swarms[0] : best(named(step))))
      .find((due) => due !== undefined);
  const isUntested = ({ test }: T) => runsIn(all.filter((other) => other.test === test)) === 0;
  // The bound ends the survey even if no draw can inject some fault.
  const hasPendingFault = ({ scenario, test: { faults = [] }, runs }: T) =>
    scenario === SWARM && runs < faults.length && faults.some((name) => pendingFaults.has(name));
  // A short survey gives each fault, scenario and test one run. The scheduler's order puts first what earlier campaigns have tested least.
  const isDueOnce = (one: T) =>
    hasPendingFault(one) ||
    ([...OPENING, ...AIMED].includes(one.scenario) && (isUntested(one) || runsIn(named(one.scenario)) === 0));
  const next = isShort
    ? all.find(isDueOnce)
    : (firstDue(OPENING) ??
      [...named(FAILOVERS), ...swarms].find(isUntested) ??
      firstDue(AIMED) ??
      swarms.find(hasPendingFault) ??
      named(FAILOVERS).find(({ runs }) => runs === 0) ??
      firstDue(CLOSING));
  // A user who names the previous release cares most about upgrades, so they get every second run.
  const upgrades = named(UPGRADES);
  return next && 2 * runsIn(upgrades) <= runsIn(all) ? (best(upgrades) ?? next) : next;
}

/** Estimates how many more runs the survey needs until every scenario, test and fault has had its turn. */
export function runsLeftInSurvey(
  all: readonly ScenarioRuns[],
  pendingFaults: readonly string[],
  isShort = false,
): number {
  const future = all.map((one) => ({ ...one }));
  let pending = [...new Set(pendingFaults)];
  const isWaiting = ({ test, scenario }: ScenarioRuns) =>
    runsIn(future.filter((other) => other.test === test)) === 0 ||
    ([...OPENING, ...AIMED].includes(scenario) &&
      runsIn(future.filter((other) => other.scenario === scenario)) === 0);
  for (let runs = 0; ; runs++) {
    const next = nextInSurvey(future, new Set(pending), isShort);
    if (next === undefined || (pending.length === 0 && !future.some(isWaiting))) return runs;
    next.runs++;
    if (next.scenario === SWARM) pending = pending.slice(FAULTS_PER_RUN);
  }
}

/** The scenarios with faults of their own that the survey runs for these tests. */
export function surveyedIn(tests: readonly CampaignTest[]): string[] {
  return [...OPENING, ...AIMED].filter(
    (name) => name !== SWARM && tests.some(({ scenarios }) => scenarios?.has(name)),
  );
}

function runsIn(some: readonly ScenarioRuns[]): number {
  return some.reduce((sum, { runs }) => sum + runs, 0);
}
