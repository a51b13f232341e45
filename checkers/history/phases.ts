import type { Nanos } from '../../histories/op.ts';
import { firstIndex } from '../../src/core/binary-search.ts';
import type { FaultSpan } from './fault-spans.ts';

/** An interval during which the same kinds of faults were active. */
export interface Phase {
  /** The active kinds of faults, sorted. Empty if no fault was active. */
  readonly faults: readonly string[];
  readonly begin: Nanos;
  readonly end: Nanos;
}

/** Splits the time from `begin` to `end` into contiguous phases. Only the last phase can have zero length. */
export function phasesOf(spans: readonly FaultSpan[], begin: Nanos, end: Nanos): Phase[] {
  const changes: { readonly time: Nanos; readonly kind: string; readonly by: 1 | -1 }[] = [];
  for (const span of spans) {
    changes.push({ time: span.begin, kind: span.kind, by: 1 });
    if (span.end <= end) changes.push({ time: span.end, kind: span.kind, by: -1 });
  }
  changes.sort((a, b) => a.time - b.time);
  const active = new Map<string, number>();
  const phases: Phase[] = [];
  let since = begin;
  let faults: readonly string[] = [];
  changes.forEach(({ time, kind, by }, i) => {
    active.set(kind, (active.get(kind) ?? 0) + by);
    if (changes[i + 1]?.time === time) return;
    const now = [...active.keys()].filter((k) => active.get(k)! > 0).sort();
    if (now.join() === faults.join()) return;
    if (time > since) phases.push({ faults, begin: since, end: time });
    since = Math.max(since, time);
    faults = now;
  });
  if (end > since || phases.length === 0) phases.push({ faults, begin: since, end });
  return phases;
}

/** Returns the index of the phase that contains `time`, clamped to the first and the last phase. */
export function phaseAt(phases: readonly Phase[], time: Nanos): number {
  return firstIndex(1, phases.length, (i) => phases[i]!.begin > time) - 1;
}
