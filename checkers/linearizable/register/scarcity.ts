import type { Anomaly } from '../../checker.ts';
import { count, formatValue, ofKey } from '../../history/describe.ts';
import { NEVER } from '../intervals.ts';
import { CAS, installs, READ, type RegisterOperations } from './encode.ts';

/** A time in which a value came back: operation `other` saw another one, and after it `again` saw it. */
interface Return {
  readonly other: number;
  readonly again: number;
}

/** The most values times operations for which this is tried: beyond that it would take longer than the search. */
const MAX_WORK = 20_000_000;

/**
 * Shows that a value came back more often than there were operations that could have put it there. Of unanswered ones a search tries
 * so many choices that it doesn't come to an end; here they are counted. Undefined proves nothing.
 */
export function scarceValue(ops: RegisterOperations, values: readonly unknown[]): Anomaly | undefined {
  const seen = new Map<number, number>();
  for (let i = 0; i < ops.kind.length; i++) {
    if (observes(ops, i)) seen.set(ops.value[i]!, (seen.get(ops.value[i]!) ?? 0) + 1);
  }
  if (seen.size * ops.kind.length > MAX_WORK) return undefined;
  const observers = Array.from(ops.kind.keys()).filter((i) => observes(ops, i));
  observers.sort((a, b) => ops.ret[a]! - ops.ret[b]!);
  for (const value of seen.keys()) {
    const returns = returnsOf(ops, observers, value);
    const writers = Array.from(ops.kind.keys()).filter((i) => installs(ops, i) === value);
    const shortage = shortageOf(ops, returns, writers);
    if (shortage !== undefined) return shortageAnomaly(ops, values[value], shortage);
  }
  return undefined;
}

/** Whether an operation was answered and saw the value in its column. */
function observes({ kind, ret }: RegisterOperations, i: number): boolean {
  return ret[i] !== NEVER && (kind[i] === READ || kind[i] === CAS);
}

/** Finds returns of a value, one after another, as many as possible; `observers` in the order of their completions. */
function returnsOf(
  { call, ret, value }: RegisterOperations,
  observers: readonly number[],
  of: number,
): Return[] {
  const returns: Return[] = [];
  let over = -1;
  let other: number | undefined;
  for (const i of observers) {
    if (call[i]! < over || (value[i] === of) === (other === undefined)) continue;
    over = ret[i]!;
    if (other === undefined) other = i;
    else {
      returns.push({ other, again: i });
      other = undefined;
    }
  }
  return returns;
}

interface Shortage {
  readonly returns: readonly Return[];
  readonly writers: readonly number[];
}

/** Gives each return a writer of its own, always the one that is over first (Glover 1967); what is short if that fails. */
function shortageOf(
  { call, ret }: RegisterOperations,
  returns: readonly Return[],
  writers: readonly number[],
): Shortage | undefined {
  const left = new Set(writers);
  for (const [last, { other, again }] of returns.entries()) {
    let best: number | undefined;
    for (const w of left) {
      if (ret[w]! < call[other]!) left.delete(w);
      else if (call[w]! < ret[again]! && (best === undefined || ret[w]! < ret[best]!)) best = w;
    }
    if (best !== undefined) {
      left.delete(best);
      continue;
    }
    for (let first = last; first >= 0; first--) {
      const able = writers.filter((w) => call[w]! < ret[again]! && ret[w]! > call[returns[first]!.other]!);
      if (able.length <= last - first) return { returns: returns.slice(first, last + 1), writers: able };
    }
  }
  return undefined;
}

function shortageAnomaly(
  { key, call, ret }: RegisterOperations,
  value: unknown,
  { returns, writers }: Shortage,
): Anomaly {
  const message =
    `The register${ofKey(key)} held ${formatValue(value)} again after another value ${count(returns.length, 'time')}, one after another, ` +
    `but only ${count(writers.length, 'operation')} could have put it there, unanswered ones among them.`;
  const members = [...returns.flatMap(({ other, again }) => [other, again]), ...writers];
  const ops = [...new Set(members)].map((i) => (ret[i] === NEVER ? call[i]! : ret[i]!));
  return {
    kind: 'nonlinearizable',
    message,
    ops: ops.sort((a, b) => a - b),
    ...(key === undefined ? {} : { key }),
  };
}
