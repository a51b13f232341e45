import { firstCounters, type ProgramTable } from '../../../core/code-coverage/program-table.ts';
import type { SourceFunction } from '../symbols/compiled-function.ts';
import type { Description, Scope } from './scope.ts';

/** The most lines of a function that the optimizer is expected to fold into a caller. A leaf calls no other function. */
const MAX_FOLDED_LINES = { leaf: 10, other: 2 };
/** Go inlines only small functions, and records an inlined call that has any instruction left. */
const MAX_FOLDED_GO_LINES = { leaf: 3, other: 0 };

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

  /** `renumbered` has the final number of each counter. */
  finish(): {
    readonly table: ProgramTable;
    readonly renumbered: Uint32Array;
    readonly counterCount: number;
  } {
    const entries = [...this.byKey.values()].filter(({ counters }) => counters.size > 0);
    const indexOf = new Map(entries.map((entry, i) => [entry, i]));
    const calledBy = ({ calledAddresses }: Entry) =>
      [...calledAddresses].flatMap((at) => this.byAddress.get(at) ?? []);
    const called = new Set(entries.flatMap(calledBy));
    const inlined = new Set(entries.flatMap((entry) => [...entry.inlined]));
    const functions = entries.map((entry, i) => {
      const { source, description, counters, digests } = entry;
      const lines = [...counters.keys()].filter((line) => line > 0).sort((a, b) => a - b);
      const callees = new Set([...entry.inlined, ...calledBy(entry)]);
      const calls = [...callees].map((callee) => indexOf.get(callee) ?? i).filter((callee) => callee !== i);
      const line = source.line || (lines[0] ?? 0);
      if (![line, ...lines].every(Number.isSafeInteger)) throw new RangeError('invalid line number');
      const isOnlyCalled = called.has(entry) && !inlined.has(entry) && digests[1] === 0;
      return {
        ...description,
        file: source.file,
        line,
        lines,
        calls,
        digest: digests[0] || digests[1],
        ...(this.isFoldable(entry, isOnlyCalled) && { isFoldable: true as const }),
      };
    });
    const first = firstCounters(functions);
    const renumbered = new Uint32Array(this.counterCount);
    for (const [i, { counters }] of entries.entries())
      for (const [k, line] of [0, ...functions[i]!.lines].entries())
        renumbered[counters.get(line)!] = first[i]! + k;
    const unit = functions.some(({ lines }) => lines.length > 0) ? 'lines' : 'functions';
    return { table: { unit, functions }, renumbered, counterCount: first.at(-1)! };
  }

  /** Whether a function is so small that the optimizer may have folded a call into a constant, or into the caller's instructions. */
  private isFoldable({ source, counters, hasCall }: Entry, isOnlyCalled: boolean): boolean {
    const isGo = source.file.endsWith('.go');
    if (!isGo && !this.optimizedFiles.has(source.file)) return false;
    // The optimizer removes a destructor where it has no effect, as that of a disarmed guard.
    const isDestructor = /(?:^|::)(?:drop|~\w+)$/.test(source.name);
    if (isOnlyCalled && !isDestructor) return false;
    const isLeaf = !hasCall || isDestructor;
    return counters.size - 1 <= (isGo ? MAX_FOLDED_GO_LINES : MAX_FOLDED_LINES)[isLeaf ? 'leaf' : 'other'];
  }
}
