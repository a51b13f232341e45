import type { History } from '../../histories/history.ts';
import { blindSpot } from '../blind-spot.ts';
import type { BlindSpot } from '../checker.ts';
import { faultsOf } from '../history/fault-spans.ts';

/** A nemesis that a test declared. */
export interface DeclaredNemesis {
  readonly name: string;
  /** The kinds of faults that it can inject. */
  readonly kinds: ReadonlySet<string>;
}

/** Returns a blind spot for each nemesis that injected no fault. */
export function idleNemeses(history: History, nemeses: readonly DeclaredNemesis[]): BlindSpot[] {
  const { spans, refused } = faultsOf(history);
  const attempted = new Set([...spans.map(({ kind }) => kind), ...refused.keys()]);
  const idle = nemeses.filter(
    ({ kinds }) => kinds.size > 0 && ![...kinds].some((kind) => attempted.has(kind)),
  );
  return [...new Set(idle.map(({ name }) => name))].map((name) =>
    blindSpot(`idle-nemesis:${name}`, `the ${name} nemesis injected no fault`),
  );
}

/** The names of the blind spots that these nemeses cause if they stay idle. */
export function nemesisGaps(nemeses: readonly DeclaredNemesis[]): string[] {
  return nemeses.filter(({ kinds }) => kinds.size > 0).map(({ name }) => `idle-nemesis:${name}`);
}
