import type { RunSummary } from '../chunk.ts';
import { type BatchCounts, noCounts, type SeenFailure } from './protocol.ts';

/** The native runs of a campaign so far. */
export class NativeTally {
  readonly counts = noCounts();
  /** The lines of the batches that have shrunk a failure. There are only a few for each symptom. */
  readonly failures: RunSummary[] = [];
  /** Why native runs were impossible, by cell ID. */
  readonly unavailable = new Map<string, string>();
  private readonly cells = new Map<string, BatchCounts>();

  add(line: RunSummary): void {
    const { native, cell } = line;
    if (native === undefined) return;
    if (!this.cells.has(cell)) this.cells.set(cell, noCounts());
    for (const counts of [this.counts, this.cells.get(cell)!])
      for (const name of Object.keys(counts) as (keyof BatchCounts)[]) counts[name] += native.counts[name];
    if (native.failure !== undefined) this.failures.push(line);
    if (native.unavailable !== undefined) this.unavailable.set(cell, native.unavailable);
  }

  /** The work of one cell. */
  of(cell: string): BatchCounts & { readonly unavailable: string | undefined } {
    return { ...(this.cells.get(cell) ?? noCounts()), unavailable: this.unavailable.get(cell) };
  }

  /** The failures that the native runs of all cells have shown. The cells are variants of one server. */
  get seen(): SeenFailure[] {
    return this.failures.map(({ native }) => native!.failure!);
  }
}
