import { type FaultSpan, faultsOf, hadEffect } from '../../checkers/history/fault-spans.ts';
import type { History } from '../../histories/history.ts';
import { FAULT_KINDS, findFaultDeclaration, KINDS } from '../core/faults/kinds.ts';

export const POWER_LOSS: string = KINDS['disk/lose-unsynced'].finding[1];
export const KILL: string = KINDS['process/kill'].finding[1];
export const PAUSE: string = KINDS['process/pause'].finding[1];

/** This suffix is part of the IDs of findings, which users commit. Do not change it. */
const MAINTENANCE = ' (maintenance)';

/** The name of a fault in a finding; undefined for a repair. */
export function faultName(kind: string, value: unknown): string | undefined {
  const finding = findFaultDeclaration(kind)?.finding;
  if (finding === null) return `${(value as { readonly operation?: string }).operation}${MAINTENANCE}`;
  return finding?.[1];
}

/** The maintenance operation that a name from `faultName` stands for, if any. */
export function operationIn(name: string): string | undefined {
  return name.endsWith(MAINTENANCE) ? name.slice(0, -MAINTENANCE.length) : undefined;
}

/** The names of the faults that began before the last of these events, or of all faults if there is no event. */
export function faultsBefore(
  events: readonly number[],
  history: History,
  counts: (span: FaultSpan, history: History) => boolean = () => true,
): string[] {
  const spans = spansBefore(events, history).filter((span) => counts(span, history));
  return [...new Set(spans.flatMap((span) => nameOf(span, history) ?? []))].sort();
}

/** The nodes that faults with these names have hit before the last of these events. */
export function nodesHitBefore(
  events: readonly number[],
  history: History,
  names: readonly string[],
): Set<string> {
  const spans = spansBefore(events, history).filter(
    (span) => names.some((name) => name === nameOf(span, history)) && hadEffect(span, history),
  );
  return new Set(spans.flatMap(({ node }) => node ?? []));
}

function spansBefore(events: readonly number[], history: History): FaultSpan[] {
  const last = lastEventOf(events, history);
  return faultsOf(history).spans.filter((span) => last < 0 || span.from <= last);
}

function nameOf({ kind, from }: FaultSpan, history: History): string | undefined {
  return faultName(kind, history.value(from));
}

/** The last of these events and their completions, or -1. An operation may take effect at any time until it completes. */
export function lastEventOf(events: readonly number[], history: History): number {
  return events.reduce((latest, i) => Math.max(latest, i, history.pair[i] ?? i), -1);
}

/** The names of the faults that destroy state or break an assumption, sorted. */
export const DAMAGE: readonly string[] = [
  ...new Set(
    FAULT_KINDS.map((kind) => findFaultDeclaration(kind)?.finding).flatMap((finding) =>
      finding?.[0] === 'damage' ? finding[1] : [],
    ),
  ),
].sort();

export function isDamage(name: string): boolean {
  return DAMAGE.includes(name);
}
