import { firstCounters, type ProgramTable } from '../../../core/code-coverage/program-table.ts';
import type { SourceFunction } from '../symbols/compiled-function.ts';
import type { Description, Scope } from './scope.ts';

/** The most lines of a function that the optimizer is expected to fold into a caller. A leaf calls no other function. */
const [MAX_FOLDED_LINES, MAX_FOLDED_LEAF_LINES] = [2, 10];

/** A function of the source, as far as it has been seen. Its counters have temporary numbers. */
export interface Entry {
  readonly source: SourceFunction;
  readonly description: Description;
  /** By line; 0 stands for the function itself. */
  readonly counters: Map<number, number>;
  readonly inlined: Set<Entry>;
  readonly calledAddresses: Set<number>;
  /** The hashes of its own copies, and of the inlined ones, which also change with their callers. */
  readonly digests: [own: number, inlined: number];
  /** Whether any copy contains a call instruction. */
  hasCall: boolean;
}

/** Merges the copies of each function of a program, and derives the program's table. */
export class FunctionEntries {
  /** By the address of the entry of an out-of-line copy. */
  readonly byAddress = new Map<number, Entry>();
  /** The files with functions that were inlined by a compiler that may leave no record of a call. */
  readonly optimizedFiles = new Set<string>();
  private readonly scope: Scope;
  private readonly byKey = new Map<string, Entry>();
  private readonly bySource = new WeakMap<SourceFunction, Entry | null>();
  private counterCount = 0;

  constructor(scope: Scope) {
    this.scope = scope;
  }

  /** Returns null for a function that does not count. */
  of(source: SourceFunction): Entry | null {
    let entry = this.bySource.get(source);
    if (entry !== undefined) return entry;
    const description = this.scope(source);
    entry =
      description &&
      this.byKey.getOrInsertComputed(`${source.file}:${source.line} ${source.name}`, () => ({
        source,
        description,
        counters: new Map(),
        inlined: new Set(),
        calledAddresses: new Set(),
        digests: [0, 0],
        hasCall: false,
      }));
    this.bySource.set(source, entry);
    return entry;
  }

  counterOf({ counters }: Entry, line: number): number {
    let counter = counters.get(line);
    if (counter === undefined) counters.set(line, (counter = this.counterCount++));
    return counter;
  }

  /** `renumbered` has the final number of each counter, or -1 if its function is left out. */
  finish(): { readonly table: ProgramTable; readonly renumbered: Int32Array; readonly counterCount: number } {
    const entries = [...this.byKey.values()].filter((entry) => this.isMeasurable(entry));
    const indexOf = new Map(entries.map((entry, i) => [entry, i]));
    const functions = entries.map((entry) => {
      const { source, description, counters, digests } = entry;
      const lines = [...counters.keys()].filter((line) => line > 0).sort((a, b) => a - b);
      const calls = this.callsOf(entry, indexOf);
      const line = source.line || (lines[0] ?? 0);
      if (![line, ...lines].every(Number.isSafeInteger)) throw new RangeError('invalid line number');
      return { ...description, file: source.file, line, lines, calls, digest: digests[0] || digests[1] };
    });
    const first = firstCounters(functions);
    const renumbered = new Int32Array(this.counterCount).fill(-1);
    for (const [i, { counters }] of entries.entries())
      for (const [k, line] of [0, ...functions[i]!.lines].entries())
        renumbered[counters.get(line)!] = first[i]! + k;
    const unit = functions.some(({ lines }) => lines.length > 0) ? 'lines' : 'functions';
    return { table: { unit, functions }, renumbered, counterCount: first.at(-1)! };
  }

  /**
   * The optimizer may have folded a call to a small function into a constant or into the caller's instructions. The remaining copies
   * therefore cannot show that the function never ran. Its inlined code still counts for the line of the call.
   */
  private isMeasurable({ source, counters, hasCall }: Entry): boolean {
    if (!this.optimizedFiles.has(source.file)) return counters.size > 0;
    // The destructor of a guard has calls only on a path that the optimizer removes where the guard is disarmed.
    const isLeaf = !hasCall || /(?:^|::)(?:drop|~\w+)$/.test(source.name);
    return counters.size - 1 > (isLeaf ? MAX_FOLDED_LEAF_LINES : MAX_FOLDED_LINES);
  }

  /** The calls of a callee that is left out count as those of its caller. */
  private callsOf(caller: Entry, indexOf: ReadonlyMap<Entry, number>): number[] {
    const reached = new Set([caller]);
    for (const entry of reached) {
      if (entry !== caller && indexOf.has(entry)) continue;
      for (const callee of entry.inlined) reached.add(callee);
      for (const address of entry.calledAddresses) reached.add(this.byAddress.get(address) ?? caller);
    }
    return [...reached].slice(1).flatMap((callee) => indexOf.get(callee) ?? []);
  }
}
