import type { Validity } from '../../../checkers/checker.ts';
import type { Evidence } from '../../core/spec/blind-spots.ts';
import type { Outcome } from '../../core/spec/outcome.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import type { Seed } from '../../core/world/random.ts';
import type { SiteVisits } from '../../core/world/sites.ts';
import type { Logs } from '../../store/run-folder.ts';
import type { Seen } from '../explore/seen.ts';
import type { Cause } from './findings/causes.ts';

/** A share of the runs of a cell (a test of the campaign without its seed), which one thread performs one after another, here or on another machine. Plain JSON data. */
export interface Chunk {
  /** The cell's id. */
  readonly cell: string;
  /** Its own seed doesn't matter. */
  readonly spec: TestSpec;
  readonly seeds: readonly Seed[];
  /** Whether to leave out the seeds after the first that isn't valid. */
  readonly untilInvalid: boolean;
  /** Set if a snapshot is unlikely to save time. */
  readonly skipsSnapshots?: boolean | undefined;
  /** The number of the run, from 1 on, where the test is explored. */
  readonly trial?: number | undefined;
}

/** A run as a line of the campaign's index. */
export interface RunLine extends Evidence {
  /** The cell's id. Together with the seed, or the trial where there is one, it identifies the run. */
  readonly cell: string;
  readonly seed: Seed;
  readonly trial?: number | undefined;
  readonly valid: Validity | 'crashed';
  /** Absent where the run crashed, like the counts. */
  readonly fingerprint?: string | undefined;
  readonly operations: number;
  readonly faults: number;
  /** Events of the simulator, by which the cost of a replay is known. */
  readonly events: number;
  /** Virtual time. */
  readonly nanos: number;
  /** Kinds of anomaly, reasons for an unknown verdict, or the error of a crash; absent where the run is valid. */
  readonly kinds?: readonly string[] | undefined;
  /** The symptoms of an invalid run, by which it is grouped into findings. The campaign adds them; a worker does not. */
  readonly causes?: readonly Cause[] | undefined;
  /** Whether the run crashed through a mistake of the user's, which the error names. */
  readonly mistake?: true | undefined;
  /** Its id in the store, where it was kept whole. */
  readonly run?: string | undefined;
  /** Coverage of a trial, as far as it can still lead to new ones. */
  readonly seen?: Seen | undefined;
}

/** Whether a run is faster to replay than another. The answer must not depend on which ended first. */
export function isSmaller(a: RunLine, b: RunLine): boolean {
  if (a.events !== b.events) return a.events < b.events;
  return `${a.cell} ${a.seed} ${a.trial}` < `${b.cell} ${b.seed} ${b.trial}`;
}

/** A run on its way back to the campaign that asked for it. Plain JSON data. */
export interface RunReport {
  readonly line: RunLine;
  /** The whole run, where it is not valid. */
  readonly whole?: WholeRun | undefined;
  /** The fault sites that it reached, if a nemesis watched them. */
  readonly sites?: SiteVisits | undefined;
  /** Real time that it took, ms. */
  readonly took: number;
}

export interface WholeRun {
  readonly outcome: Outcome;
  /** JSON Lines. */
  readonly history: string;
  readonly logs?: Logs | undefined;
}

/** Performs chunks, on this machine or on others. */
export interface Executor {
  /** The threads at work, in words: `2 cores`. */
  readonly where: string;
  /** Chunks that may be under way at once. */
  capacity(): number;
  /** Performs a chunk; gives fewer reports than seeds when it is stopped. */
  perform(chunk: Chunk): Promise<readonly RunReport[]>;
  /** Ends everything under way. */
  stop(): Promise<void>;
  close(): Promise<void>;
}
