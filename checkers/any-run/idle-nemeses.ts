import type { History } from '../../histories/history.ts';
import { blindSpot } from '../blind-spot.ts';
import type { BlindSpot } from '../checker.ts';
import { faultsOf, missOf } from '../history/fault-spans.ts';

/** A nemesis that a test declared. */
export interface DeclaredNemesis {
  readonly name: string;
  /** The kinds of faults that it can inject. */
  readonly kinds: ReadonlySet<string>;
}

/** Returns a blind spot for each nemesis that injected no fault, or whose faults all failed or found no target. */
export function idleNemeses(history: History, nemeses: readonly DeclaredNemesis[]): BlindSpot[] {
  const { spans, refused } = faultsOf(history);
  const injected = new Set<string>();
  const errors = new Map(refused);
  for (const span of spans) {
    const miss = missOf(span, history);
    if (miss === undefined) injected.add(span.kind);
    else errors.set(span.kind, miss);
  }
  const idle = nemeses.filter(
    ({ kinds }) => kinds.size > 0 && ![...kinds].some((kind) => injected.has(kind)),
  );
  return [...new Map(idle.map(({ name, kinds }) => [name, kinds]))].map(([name, kinds]) => {
    const [, error] = [...errors].find(([kind]) => kinds.has(kind)) ?? [];
    const text = `the ${name} nemesis injected no fault`;
    return blindSpot(`idle-nemesis:${name}`, error === undefined ? text : `${text}: ${error}`);
  });
}

/** The names of the blind spots that these nemeses cause if they stay idle. */
export function nemesisGaps(nemeses: readonly DeclaredNemesis[]): string[] {
  return nemeses.filter(({ kinds }) => kinds.size > 0).map(({ name }) => `idle-nemesis:${name}`);
}
