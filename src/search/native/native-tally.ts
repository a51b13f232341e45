import type { BatchCounts, SeenFailure } from '../../findings/native-summary.ts';
import type { RunSummary } from '../../findings/run-summary.ts';
import { noCounts } from './protocol.ts';

/** The native runs of a campaign so far. */
export class NativeTally {
  readonly counts = noCounts();
  /** The lines of the batches that have shrunk a failure. There are only a few for each symptom. */
  readonly failures: RunSummary[] = [];
  /** Why native runs were impossible, by test ID. */
  readonly unavailable = new Map<string, string>();
  private readonly tests = new Map<string, BatchCounts>();

  add(line: RunSummary): void {
    const { native, testId } = line;
    if (native === undefined) return;
    if (!this.tests.has(testId)) this.tests.set(testId, noCounts());
    for (const counts of [this.counts, this.tests.get(testId)!])
      for (const name of Object.keys(counts) as (keyof BatchCounts)[]) counts[name] += native.counts[name];
    if (native.failure !== undefined) this.failures.push(line);
    if (native.unavailable !== undefined) this.unavailable.set(testId, native.unavailable);
  }

  /** The work of one test. */
  of(testId: string): BatchCounts & { readonly unavailable: string | undefined } {
    return { ...(this.tests.get(testId) ?? noCounts()), unavailable: this.unavailable.get(testId) };
  }

  /** The failures that the native runs of all tests have shown. The tests are variants of one server. */
  get seen(): SeenFailure[] {
    return this.failures.map(({ native }) => native!.failure!);
  }
}
