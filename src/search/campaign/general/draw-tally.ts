import type { CampaignTest } from '../../../core/spec/campaign/campaign.ts';
import type { RunSummary } from '../../../findings/run-summary.ts';
import type { FaultCounts } from '../../../run/perform/fault-counts.ts';
import { hitCounter } from '../../../run/perform/fault-hits.ts';
import type { Learned } from '../learned/learned.ts';
import type { Plan } from './gaps.ts';
import { ingredient } from './ingredients.ts';
import { ALL_FAULTS, faultNamed, type PlannedFault, pairsOf } from './planned-faults.ts';

/** The survey gives up on a fault that has had no effect in this many runs. */
const ATTEMPTS = 2;

/** Counts what the runs of a general campaign consisted of. */
export class DrawTally {
  /** The pairs of fault types that have shared a run. */
  readonly met = new Set<string>();
  /** The number of runs with each scenario, in this campaign and in earlier campaigns. */
  readonly scenarioRuns = new Map<string, number>();
  readonly earlierScenarioRuns: Readonly<Record<string, number>>;
  /** The seed after the highest seed so far. */
  nextSeed = 1;
  /** The number of runs with each `RunParts.boot`. */
  readonly bootRuns = new Map<string, number>();
  /** The time of all runs and of each group, in ms. `repeats` is the time of the failing runs that showed nothing new. */
  readonly time = { runs: 0, replication: 0, native: 0, other: 0, repeats: 0 };
  /** The number of runs with each ingredient. */
  readonly used = new Map<string, number>();
  /** For each avoided ingredient, the number of runs that left it out, and the IDs of the causes that needed it. */
  readonly avoided = new Map<string, { runs: number; causes: Set<string> }>();
  /** The number of runs with each fault, and the faults that have had an effect. */
  private readonly drawn = new Map<string, number>();
  private readonly effective = new Set<string>();
  /** The number of runs that have had each counter of `FaultCounts`, also in earlier campaigns. */
  private readonly runsWith: Map<string, number>;
  /** The faults that earlier campaigns have tested, or have given up on. */
  readonly surveyedEarlier: ReadonlySet<string>;

  constructor(earlier?: Learned['draws']) {
    this.earlierScenarioRuns = earlier?.scenarioRuns ?? {};
    this.runsWith = new Map(Object.entries(earlier?.runsWith ?? {}));
    this.surveyedEarlier = new Set(earlier?.surveyed);
  }

  /** `struck` has the sums of all runs. */
  learnedIn(plan: Plan, struck?: FaultCounts): Learned['draws'] {
    const open = this.untestedIn(plan, struck)
      .map(({ name }) => name)
      .filter((name) => this.isPending(name) && !this.surveyedEarlier.has(name));
    const scenarioRuns = { ...this.earlierScenarioRuns };
    for (const [name, runs] of this.scenarioRuns) scenarioRuns[name] = (scenarioRuns[name] ?? 0) + runs;
    return {
      scenarioRuns,
      runsWith: Object.fromEntries(this.runsWith),
      surveyed: plan.faults.filter((name) => !open.includes(name)),
    };
  }

  add({ seed, parts, struck, took = 0, isRepeat }: RunSummary): void {
    if (parts === undefined) return;
    if (parts.boot !== undefined) this.bootRuns.set(parts.boot, (this.bootRuns.get(parts.boot) ?? 0) + 1);
    this.scenarioRuns.set(parts.scenario, (this.scenarioRuns.get(parts.scenario) ?? 0) + 1);
    if (typeof seed === 'number') this.nextSeed = Math.max(this.nextSeed, seed + 1);
    this.time.runs += took;
    this.time[parts.group] += took;
    if (isRepeat) this.time.repeats += took;
    for (const name of parts.ingredients) this.used.set(name, (this.used.get(name) ?? 0) + 1);
    for (const [name, cause] of Object.entries(parts.avoided ?? {})) {
      const { runs = 0, causes = new Set<string>() } = this.avoided.get(name) ?? {};
      this.avoided.set(name, { runs: runs + 1, causes: causes.add(cause) });
    }
    for (const fault of parts.faults) {
      this.drawn.set(fault, (this.drawn.get(fault) ?? 0) + 1);
      if (struck && hasStruck(faultNamed(fault), struck)) this.effective.add(fault);
    }
    if (struck === undefined) return;
    for (const counter of Object.keys(struck))
      this.runsWith.set(counter, (this.runsWith.get(counter) ?? 0) + 1);
    const types = parts.faults
      .map(faultNamed)
      .flatMap((fault) => (hasStruck(fault, struck) ? fault.type : []));
    const active = [...new Set(types)];
    for (const pair of pairsOf(active)) this.met.add(pair);
  }

  /** The faults of these tests that the survey has yet to try. */
  pendingIn(tests: readonly CampaignTest[]): string[] {
    return tests.flatMap(({ faults = [] }) => faults).filter((name) => this.isPending(name));
  }

  private isPending(fault: string): boolean {
    return !this.effective.has(fault) && (this.drawn.get(fault) ?? 0) < ATTEMPTS;
  }

  /** The faults of a plan that have had no effect. `struck` has the sums of all runs. */
  untestedIn({ faults }: Plan, struck: FaultCounts = {}): PlannedFault[] {
    return faults
      .filter((name) => !this.effective.has(name))
      .map(faultNamed)
      .filter((fault) => !(ownsFaults(fault) && hasStruck(fault, struck)));
  }

  /** The fault of a plan that has struck in the fewest runs, apart from those that never have. */
  rarestIn({ faults }: Plan): { readonly fault: PlannedFault; readonly runs: number } | undefined {
    const runsOf = ({ type: { hits = [] }, role }: PlannedFault) =>
      Math.max(...hits.map((hit) => this.runsWith.get(hitCounter(hit, role)) ?? 0));
    return faults
      .map(faultNamed)
      .filter(ownsFaults)
      .map((fault) => ({ fault, runs: runsOf(fault) }))
      .filter(({ runs }) => runs > 0)
      .sort((a, b) => a.runs - b.runs)[0];
  }

  /** The number of runs with each cluster size, in ascending order of size. */
  get sizes(): Record<number, number> {
    const prefix = ingredient('option', 'nodes=');
    const sizes = [...this.used].filter(([name]) => name.startsWith(prefix));
    return Object.fromEntries(sizes.map(([name, runs]) => [name.slice(prefix.length), runs]));
  }

  /** The number of pairs that a plan permits, and the pairs that have not shared a run. */
  pairsIn({ pairs }: Plan): { readonly possible: number; readonly neverMet: string[] } {
    return { possible: pairs.length, neverMet: pairs.filter((pair) => !this.met.has(pair)).sort() };
  }
}

/** Whether a fault has struck in a run, or in a sum of runs. */
function hasStruck({ type: { hits }, role }: PlannedFault, struck: FaultCounts): boolean {
  return hits?.some((hit) => hitCounter(hit, role) in struck) ?? true;
}

/** Whether a type stands for its faults however they were injected. `lost responses` is only one use of a connection reset. */
function ownsFaults({ type }: PlannedFault): boolean {
  return ALL_FAULTS.find(({ hits }) => hits?.some((hit) => type.hits?.includes(hit))) === type;
}
