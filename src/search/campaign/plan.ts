import type { RunSummary } from '../../findings/run-summary.ts';
import type { Chunk, Executor, RunReport } from '../executor/chunk.ts';
import type { CampaignResults } from './campaign-results.ts';
import type { CampaignFacts, Ending } from './campaign-state.ts';

/** The phases in which the time limit has passed say why the campaign continues. */
export type Phase =
  | 'replaying'
  | 'measuring'
  | 'survey'
  | 'searching'
  | 'reducing'
  | 'first run overdue'
  | 'reducing overdue'
  | 'finishing';

/** The next run of a plan. */
export interface Turn {
  /** Whether it goes before the reductions that wait. */
  readonly isUrgent: boolean;
  /** Begins a chunk of at most `maxRuns` seeds. Returns undefined if no run can begin now. */
  take(maxRuns: number): Chunk | undefined;
}

/** Decides which runs a campaign makes. The loop in `run-campaign.ts` performs them. */
export interface CampaignPlan {
  readonly phase: Phase;
  /** Set if the plan sees no point in further runs. */
  readonly ending?: Ending | undefined;
  /** The ms by which active runs may exceed the time limit, to make their final reads. */
  readonly overtime: number;
  /** Whether a run depends on the latest results, so that it should not wait for a local thread. */
  readonly isAdaptive: boolean;
  /** Starts work that is no run of the campaign, if any is due. */
  startExtra?(executor: Executor): Promise<void> | undefined;
  /** Undefined while all other work must wait for that extra work. */
  turn(executor: Executor): Turn | undefined;
  /** Gives a chunk that was taken its final spec and limits. */
  prepare(taken: Chunk, executor: Executor): Promise<Chunk>;
  /** The index line of one of its runs. */
  lineOf(report: RunReport, taken: Chunk): RunSummary;
  /** Receives each report once its run is counted. */
  onCounted?(report: RunReport, chunk: Chunk): void;
  release?(taken: Chunk): void;
  /** Passes on what the campaign has learned, and returns the facts to record. */
  end(ending: Ending): CampaignFacts;
}

/** The plan of a campaign file: every test runs under each of its seeds. */
export function matrixPlan(results: CampaignResults): CampaignPlan {
  return {
    phase: 'searching',
    overtime: 0,
    isAdaptive: false,
    turn: (executor) => ({
      isUrgent: false,
      take: (maxRuns) => results.scheduler.next(maxRuns, executor.capacity()),
    }),
    prepare: async (chunk) => chunk,
    lineOf: (report) => results.withCauses(report),
    end: () => ({ runsLeftInSurvey: 0 }),
  };
}

export function threadsOf(executor: Executor): number {
  return executor.threads?.() ?? Math.ceil(executor.capacity() / 2);
}
