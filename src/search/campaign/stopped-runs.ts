import { LONG_STALL } from '../../core/watchdog/hang.ts';
import type { RunSummary } from '../../findings/run-summary.ts';
import type { StoppedRun } from '../../run/pool/run-task.ts';
import type { Chunk, RunReport } from '../executor/chunk.ts';
import { crashLine } from '../executor/run-report.ts';

/** Until a run of a test has finished, a run counts as hung after this much CPU time without progress, in ms. Loading a program can take seconds. */
export const FIRST_RUN_STALL = 10_000;

/** The runs that a campaign has stopped before their verdict. */
export class StoppedRuns {
  readonly all: Pick<RunSummary, 'testId' | 'seed' | 'trial'>[] = [];
  /** The number of finished runs of each test, and their total real duration in ms. */
  private readonly finished = new Map<string, { readonly runs: number; readonly took: number }>();

  noteFinished({ line, took }: RunReport): void {
    if (line.valid === 'crashed') return;
    const before = this.finished.get(line.testId) ?? { runs: 0, took: 0 };
    this.finished.set(line.testId, { runs: before.runs + 1, took: before.took + took });
  }

  /** Lists a run. If the time limit has stopped it while it hung, returns the report of that failure instead. */
  add(chunk: Chunk, { seed, stall, logs }: StoppedRun, isOverdue: boolean): RunReport[] {
    if (isOverdue && stall !== undefined && stall.cpuTime >= this.hangThreshold(chunk.testId))
      return [{ line: { ...crashLine(chunk, seed, stall.error), isHang: true }, took: 0, logs }];
    this.all.push({ testId: chunk.testId, seed, trial: chunk.trial });
    return [];
  }

  /** A run is hung if it has made no progress for longer than a whole run of its test takes on average. */
  private hangThreshold(testId: string): number {
    const finished = this.finished.get(testId);
    return finished === undefined ? FIRST_RUN_STALL : Math.max(LONG_STALL, finished.took / finished.runs);
  }
}
