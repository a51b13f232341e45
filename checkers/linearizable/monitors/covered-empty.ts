import { lowerBound } from '../../../src/core/binary-search.ts';
import type { Intervals } from '../intervals.ts';
import { byPutReturn, type ContainerValues } from './container-values.ts';

/**
 * A violation: a take found the container empty, although at every instant of the take one of `elements` was
 * definitely in it.
 */
export interface Covered {
  readonly kind: 'covered';
  /** The row of the take. */
  readonly take: number;
  readonly elements: readonly number[];
}

/**
 * Finds the first take that reported an empty container although the container was non-empty throughout the take.
 *
 * Example: the take runs from time 3 to 8. Element a is definitely present from 1 to 5, and b from 4 to 9. Neither
 * covers the take alone, but together they do.
 */
export function coveredEmpty({ call, ret }: Intervals, values: ContainerValues): Covered | undefined {
  if (values.empty.length === 0) return undefined;
  const order = byPutReturn(values);
  const { starts, ends } = nonEmptyIntervals(values, order);
  for (const take of values.empty) {
    const at = lastBelow(starts, call[take]!);
    if (at < 0 || ends[at]! < ret[take]!) continue;
    return { kind: 'covered', take, elements: coveringElements(values, order, call[take]!, ret[take]!) };
  }
  return undefined;
}

/** Returns the maximal intervals, in time order, during which the container was definitely non-empty. */
function nonEmptyIntervals(
  { putRet, takeCall }: ContainerValues,
  order: Int32Array,
): { starts: number[]; ends: number[] } {
  const starts: number[] = [];
  const ends: number[] = [];
  for (const v of order) {
    if (putRet[v]! >= takeCall[v]!) continue;
    const last = ends.length - 1;
    if (last < 0 || putRet[v]! > ends[last]!) {
      starts.push(putRet[v]!);
      ends.push(takeCall[v]!);
    } else if (takeCall[v]! > ends[last]!) ends[last] = takeCall[v]!;
  }
  return { starts, ends };
}

function lastBelow(sorted: readonly number[], bound: number): number {
  return lowerBound(sorted, bound) - 1;
}

/** Greedily picks the fewest elements whose time in the container covers `start` to `end`. */
function coveringElements(
  { putRet, takeCall }: ContainerValues,
  order: Int32Array,
  start: number,
  end: number,
): number[] {
  const elements: number[] = [];
  let longest = -1;
  let next = 0;
  for (let reached = start; reached < end; reached = takeCall[longest]!) {
    for (; next < order.length && putRet[order[next]!]! < reached; next++) {
      if (longest < 0 || takeCall[order[next]!]! > takeCall[longest]!) longest = order[next]!;
    }
    elements.push(longest);
  }
  return elements;
}
