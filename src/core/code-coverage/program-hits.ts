import { gunzipSync } from 'node:zlib';
import * as z from 'zod';
import { lowerBound } from '../binary-search.ts';
import type { LoadedProgram } from './hit-log.ts';
import { firstCounters, type ProgramTable, type TableFunction } from './program-table.ts';
import type { ProgramCoverage } from './report.ts';
import type { Selector } from './selection.ts';

const numbers = z.array(z.int().min(0));

/** A table may come from a worker of a queue. */
const tableSchema = z.object({
  unit: z.enum(['lines', 'functions']),
  functions: z.array(
    z.object({
      name: z.string(),
      file: z.string(),
      line: z.int(),
      package: z.string(),
      isLibrary: z.literal(true).optional(),
      lines: numbers,
      calls: numbers,
      digest: z.int(),
      isFoldable: z.literal(true).optional(),
    }),
  ),
});

const MAX_TABLE_BYTES = 500 << 20;

/** The functions and lines of one build of a program that have run. */
export class ProgramHits {
  readonly name: string;
  readonly functions: readonly TableFunction[];
  /** The ID of a stored run that reaches each function. */
  readonly runs: (string | undefined)[] = [];
  isPrevious = true;
  private readonly isLibrary: boolean;
  private readonly unit: ProgramTable['unit'];
  private readonly first: Uint32Array;
  private readonly isHit: Uint8Array;
  private readonly isSelected: readonly boolean[];
  private readonly isNarrowed: boolean;

  /** `table` is gzipped JSON in Base64. */
  constructor({ name, isLibrary }: LoadedProgram, table: string, selector: Selector) {
    const json = gunzipSync(Buffer.from(table, 'base64'), { maxOutputLength: MAX_TABLE_BYTES });
    const { unit, functions } = tableSchema.parse(JSON.parse(json.toString()));
    this.name = name;
    this.isLibrary = isLibrary === true;
    this.unit = unit;
    this.functions = functions;
    this.first = firstCounters(functions);
    this.isHit = new Uint8Array(this.first.at(-1)!);
    // Symbols have no paths, so the program's name stands for them.
    this.isSelected = functions.map((one) =>
      selector.selects(one.file === '' ? { ...one, file: name } : one),
    );
    this.isNarrowed = selector.isNarrowed;
  }

  /** Marks counters. Returns how many selected lines, or functions without lines, are new, and the selected functions that name no run yet. */
  add(counters: readonly number[]): { readonly gain: number; readonly unnamed: readonly number[] } {
    let gain = 0;
    const unnamed: number[] = [];
    const pending = [...counters];
    for (const counter of pending) {
      const i = lowerBound(this.first, counter + 1) - 1;
      if (!this.isSelected[i]) continue;
      const isFunction = counter === this.first[i];
      // An inlined copy has no code for the line of the declaration.
      if (isFunction && this.functions[i]!.lines[0] === this.functions[i]!.line) pending.push(counter + 1);
      if (isFunction && this.runs[i] === undefined) unnamed.push(i);
      if (this.isHit[counter] === 0 && isFunction === (this.functions[i]!.file === '')) gain++;
      this.isHit[counter] = 1;
    }
    return { gain, unnamed };
  }

  /** Marks a function, and all its lines but those with these indexes. Returns the gain. */
  addFunction(i: number, missed: readonly number[]): number {
    const first = this.first[i]!;
    const skipped = new Set(missed);
    const lines = this.functions[i]!.lines.flatMap((_, k) => (skipped.has(k) ? [] : first + 1 + k));
    return this.add([first, ...lines]).gain;
  }

  /** The indexes of a function's lines that never ran, or undefined if the function never ran. */
  missedIn(i: number): number[] | undefined {
    const first = this.first[i]!;
    if (this.isHit[first] === 0) return undefined;
    return this.functions[i]!.lines.flatMap((_, k) => (this.isHit[first + 1 + k] ? [] : k));
  }

  get coverage(): ProgramCoverage {
    const selected = [...this.functions.keys()].filter((i) => this.isSelected[i] && !this.isUndecided(i));
    const indexOf = new Map(selected.map((i, k) => [i, k]));
    const functions = selected.map((i) => {
      const { name, file, line, package: unit, lines, isLibrary } = this.functions[i]!;
      const missed = this.missedIn(i)?.map((k) => lines[k]!);
      return {
        name,
        file,
        line,
        package: unit,
        lines,
        ...(!this.isNarrowed && (isLibrary || this.isLibrary) && { isLibrary: true as const }),
        calls: this.calleesOf(i).flatMap((callee) => indexOf.get(callee) ?? []),
        hasRun: missed !== undefined,
        missed: missed ?? lines,
        run: this.runs[i],
      };
    });
    return { name: this.name, unit: this.unit, ...(this.isPrevious && { isPrevious: true }), functions };
  }

  private isUndecided(i: number): boolean {
    return this.functions[i]?.isFoldable === true && this.isHit[this.first[i]!] === 0;
  }

  /** The calls of an undecided callee count as those of its caller. */
  private calleesOf(caller: number): number[] {
    const callees = new Set(this.functions[caller]!.calls);
    for (const callee of callees)
      if (this.isUndecided(callee)) for (const next of this.functions[callee]!.calls) callees.add(next);
    return [...callees].filter((callee) => callee !== caller);
  }
}
