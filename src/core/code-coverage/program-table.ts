import type { ProgramFunction } from './report.ts';

/** The functions of one build of a program. Plain JSON data. */
export interface ProgramTable {
  readonly unit: 'lines' | 'functions';
  readonly functions: readonly TableFunction[];
}

export interface TableFunction extends ProgramFunction {
  /** A hash of its instructions that does not depend on where the linker has placed anything. */
  readonly digest: number;
  /** Set if it may run without a hit, because a call to it may have left no instruction. A report lists it only after a hit. */
  readonly isFoldable?: true | undefined;
}

/**
 * Numbers the counters of a program: each function has one, which is followed by one for each of its lines. Returns the first counter
 * of each function, and then the number of all counters.
 */
export function firstCounters(functions: readonly Pick<ProgramFunction, 'lines'>[]): Uint32Array {
  const first = new Uint32Array(functions.length + 1);
  for (const [i, { lines }] of functions.entries()) first[i + 1] = first[i]! + 1 + lines.length;
  return first;
}
