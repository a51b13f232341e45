import { nameIn } from '../../../checkers/blind-spot.ts';
import { BlindSpots } from '../../core/spec/blind-spots.ts';
import { closedFaultGaps } from '../../core/spec/gaps.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import type { Cause } from '../../findings/cause.ts';
import type { Entry } from '../../findings/entry.ts';
import type { Finding } from '../../findings/finding.ts';
import { Findings } from '../../findings/findings.ts';
import type { RunSummary } from '../../findings/run-summary.ts';
import { causesFromSummary } from '../../findings/summary-causes.ts';
import { COMPLETE_UPGRADE } from '../../run/judging/versions.ts';
import { addProfiles, type CpuProfile, isMuchStartup } from '../../run/perform/cpu/cpu-profile.ts';
import { NativeTally } from '../native/native-tally.ts';
import { isReplayable } from '../reduce/reduction-queue.ts';
import { Avoidance } from './general/avoidance.ts';
import { DrawTally } from './general/draw-tally.ts';
import { faultGaps, type Gap, type Plan, sizeGaps, workloadGaps } from './general/gaps.ts';
import { Novelty } from './general/novelty.ts';
import type { Learned } from './learned/learned.ts';
import { RunCosts } from './run-costs.ts';
import { SystemCoverage } from './system-coverage.ts';

/** Numbers of runs, by result. */
export interface Counts {
  runs: number;
  valid: number;
  invalid: number;
  unknown: number;
  crashed: number;
  /** The failover probes that were invalid or crashed. They do not count as `runs`. */
  failedProbes: number;
  /** The failures of earlier campaigns whose replays have failed again. They do not count as `runs` either. */
  recurrences: number;
}

/** The counts of one test, with the number of runs for each kind of failure. */
export interface TestCounts extends Counts {
  /** The invalid runs that ended before their final reads. */
  withoutFinalReads: number;
  readonly kinds: Map<string, number>;
  readonly blindSpots: BlindSpots<RunSummary>;
}

/** The results of a campaign so far. Memory grows with the number of tests and failure kinds, but not with the number of runs. */
export class Tally {
  readonly total = { ...noCounts(), operations: 0, faults: 0, nanos: 0, shortened: 0 };
  /** By test id. */
  readonly tests = new Map<string, TestCounts>();
  /**
   * The blind spots of all runs. A blind spot is a warning that a run checked less than it appears to. Goals and gaps
   * apply to one test and are therefore kept in `TestCounts`.
   */
  readonly blindSpots = new BlindSpots<RunSummary>();
  readonly findings: Findings;
  /** For each system that has run the workload `compare`, whether each of its commands has succeeded. */
  readonly commands = new Map<string, Map<string, boolean>>();
  readonly coverage = new SystemCoverage(() => this.gaps());
  readonly avoidance: Avoidance;
  readonly draws: DrawTally;
  readonly novelty: Novelty;
  readonly costs: RunCosts;
  readonly native = new NativeTally();
  /** Where the runs of traced servers spent CPU time. It omits the runs before a campaign was resumed. */
  cpu: CpuProfile | undefined;
  /** Whether the servers have proved to start slowly. It stays set when snapshots have made their start cheap. */
  hasSlowStart = false;
  /** Whether a run has upgraded all its nodes. */
  hasCompleteUpgrade = false;
  readonly specs: ReadonlyMap<string, TestSpec>;
  /** Absent for a campaign file, and for the stored campaigns of releases up to 0.8.0. */
  readonly plan: Plan | undefined;
  /** Whether the campaign generates a random test for each run. Each anomaly kind then counts as a separate cause. */
  private readonly isGeneralCampaign: boolean;

  /** `specs` maps each test ID to its test. */
  constructor(
    specs: ReadonlyMap<string, TestSpec>,
    isGeneralCampaign = false,
    known?: readonly Entry[],
    plan?: Plan,
    earlier?: Learned,
  ) {
    this.plan = plan;
    this.isGeneralCampaign = isGeneralCampaign;
    this.specs = specs;
    this.findings = new Findings(known);
    this.avoidance = new Avoidance(this.findings, earlier?.recentRuns);
    this.draws = new DrawTally(earlier?.draws);
    this.novelty = new Novelty(earlier?.novelty);
    this.costs = new RunCosts(earlier?.runCosts);
    for (const id of specs.keys())
      this.tests.set(id, {
        ...noCounts(),
        withoutFinalReads: 0,
        kinds: new Map(),
        blindSpots: new BlindSpots(),
      });
  }

  /** Violations and crashes. */
  get failed(): number {
    return this.total.invalid + this.total.crashed;
  }

  /** Notes that some runs begin in the previous release. Only they have this counter, so a campaign without them would not miss it. */
  expectUpgrades(): void {
    for (const spec of this.specs.values()) this.coverage.add(spec, { struck: { versionChanges: 0 } });
  }

  addCpu(profile: CpuProfile | undefined): void {
    this.cpu = addProfiles(this.cpu, profile);
    this.hasSlowStart ||= this.cpu !== undefined && isMuchStartup(this.cpu);
  }

  /** Counts a run; returns the findings that it is the first to show. */
  add(line: RunSummary): Finding[] {
    const { total } = this;
    count(total, line);
    const test = this.tests.get(line.testId)!;
    count(test, line);
    countKinds(test, line);
    if (line.lacksFinalReads && line.valid === false) test.withoutFinalReads++;
    this.native.add(line);
    this.draws.add(line);
    this.novelty.add(line);
    this.costs.add(line);
    if (line.gaps?.[COMPLETE_UPGRADE]) this.hasCompleteUpgrade = true;
    total.operations += line.operations;
    total.faults += line.faults;
    total.nanos += line.nanos;
    if (line.isShortened) total.shortened++;
    test.blindSpots.add(line, line);
    // All tests of a general campaign draw the same faults for the same system.
    if (this.isGeneralCampaign)
      for (const { blindSpots } of this.tests.values()) blindSpots.close(closedFaultGaps(line.gaps));
    const doubts = line.doubts?.filter((text) => line.gaps?.[nameIn(line.names, text) ?? ''] !== false);
    this.blindSpots.add({ doubts, names: line.names, limits: line.limits, excused: line.excused }, line);
    const spec = this.specs.get(line.testId)!;
    this.coverage.add(spec, this.isGeneralCampaign ? line : { guarantees: line.guarantees });
    for (const [name, isUsed] of Object.entries(line.commands ?? {})) {
      const commands = this.commands.get(spec.system) ?? new Map<string, boolean>();
      this.commands.set(spec.system, commands.set(name, isUsed || commands.get(name) === true));
    }
    const causes = this.causesOf(line);
    this.avoidance.add(line, causes);
    return line.valid === true ? [] : this.findings.add(line, spec, causes, isReplayable(spec, line));
  }

  /** Counts a failure outside the campaign's runs. Only a probe or a replay can fail although all of those runs pass. Returns the new findings. */
  addExtraFailure(line: RunSummary): Finding[] {
    if (line.origin === 'probe' || (line.origin === 'series' && line.valid === false)) {
      const test = this.tests.get(line.testId)!;
      for (const counts of [this.total, test])
        counts[line.origin === 'probe' ? 'failedProbes' : 'recurrences']++;
      countKinds(test, line);
    }
    const spec = this.specs.get(line.testId)!;
    return this.findings.add(line, spec, line.causes!, isReplayable(spec, line));
  }

  /** Whether the store should keep a failing run that is about to be added. See `Findings.needsRun`. */
  needsRun(line: RunSummary, keepsSmallest: boolean): boolean {
    const spec = this.specs.get(line.testId)!;
    return this.findings.needsRun(line, spec, this.causesOf(line), isReplayable(spec, line), keepsSmallest);
  }

  causesOf(line: RunSummary): readonly Cause[] {
    if (line.valid === true) return [];
    return line.causes ?? causesFromSummary(line, this.specs.get(line.testId)!, this.isGeneralCampaign);
  }

  private gaps(): Gap[] {
    if (this.plan === undefined) return [];
    const [struck] = this.coverage.struck.values();
    const specsWith = (hasRun: boolean) =>
      [...this.specs].filter(([id]) => this.tests.get(id)!.runs > 0 === hasRun).map(([, spec]) => spec);
    return [
      ...faultGaps(this.draws.untestedIn(this.plan, struck), this.plan),
      ...sizeGaps(this.plan, this.draws.sizes),
      ...workloadGaps(specsWith(false), specsWith(true)),
    ];
  }
}

function countKinds({ kinds }: TestCounts, line: RunSummary): void {
  for (const kind of (line.kinds ?? []).map(withoutNumbers)) kinds.set(kind, (kinds.get(kind) ?? 0) + 1);
}

/** Masks the numbers in an error message, which vary from run to run. Anomaly kinds have no spaces, and stay unchanged. */
function withoutNumbers(kind: string): string {
  return kind.includes(' ') ? kind.replace(/\d+/g, '#') : kind;
}

function noCounts(): Counts {
  return { runs: 0, valid: 0, invalid: 0, unknown: 0, crashed: 0, failedProbes: 0, recurrences: 0 };
}

function count(counts: Counts, { valid }: RunSummary): void {
  counts.runs++;
  counts[valid === true ? 'valid' : valid === false ? 'invalid' : valid]++;
}
