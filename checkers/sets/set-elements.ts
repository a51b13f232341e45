import type { History } from '../../histories/history.ts';
import { elementsOf } from '../history/accesses.ts';
import { identity } from '../history/identity.ts';
import type { Operation } from '../history/operations.ts';

/** Functions that add an element to a set. Maelstrom's name is `broadcast`. */
export const ADDS: readonly string[] = ['add', 'broadcast'];

/** The operations on one element of one set. */
export interface Element {
  readonly value: unknown;
  /** Adds that may have taken effect, in order of invocation. */
  readonly adds: Operation[];
  /** The add that was acknowledged first. */
  ack: Operation | undefined;
  /** An add that definitely failed. */
  failed: Operation | undefined;
  /** Among the reads that saw the element, the first to complete. */
  firstSeen: Operation | undefined;
  /** Among the reads that saw the element, the last to complete. */
  lastSeen: Operation | undefined;
  /** Among the reads that saw the element, the last to be invoked. */
  latestSeen: Operation | undefined;
  /** Among the reads that missed the element, the last to be invoked. */
  lastMissed: Operation | undefined;
  /** The first read that contains it more than once, and the number of occurrences. */
  duplicated: { read: Operation; times: number } | undefined;
  /** The first read that saw it before any add that may have succeeded had begun. */
  unexpected: Operation | undefined;
}

/** An element's final status. `never-read` means that no read shows whether it is present. */
export type ElementStatus = 'stable' | 'lost' | 'never-read';

/**
 * Collects the adds and reads of each element of one set. `ops` must be in invocation order. The cost is
 * linear in the total size of the reads.
 */
export function followElements(history: History, ops: readonly Operation[]): Element[] {
  const elements = new Map<unknown, Element>();
  const elementOf = (value: unknown): Element => {
    const id = identity(value);
    let element = elements.get(id);
    if (element === undefined) elements.set(id, (element = newElement(value)));
    return element;
  };
  for (const op of ops) if (ADDS.includes(op.f)) noteAdd(elementOf(op.argument), op);
  const reads = ops.filter((op) => op.f === 'read' && op.outcome === 'ok');
  // Scan the reads backwards. The first read that misses an element fixes its `lastMissed`, so only the
  // elements of the previously scanned read remain to be checked.
  let unsettled: Element[] | undefined;
  for (let r = reads.length - 1; r >= 0; r--) {
    const read = reads[r]!;
    const counts = countElements(history, read, elementOf);
    for (const [element, times] of counts) noteObservation(element, read, times);
    // Elements first found in an earlier read were never added, so reads that miss them do not matter.
    unsettled ??= [...elements.values()];
    const stillPresent: Element[] = [];
    for (const element of unsettled) {
      if (counts.has(element)) stillPresent.push(element);
      else element.lastMissed = read;
    }
    unsettled = stillPresent;
  }
  return [...elements.values()];
}

function newElement(value: unknown): Element {
  return {
    value,
    adds: [],
    ack: undefined,
    failed: undefined,
    firstSeen: undefined,
    lastSeen: undefined,
    latestSeen: undefined,
    lastMissed: undefined,
    duplicated: undefined,
    unexpected: undefined,
  };
}

function noteAdd(element: Element, add: Operation): void {
  if (add.outcome === 'fail') element.failed = add;
  else element.adds.push(add);
  if (add.outcome === 'ok' && (element.ack === undefined || add.end < element.ack.end)) element.ack = add;
}

/** Counts the occurrences of each element in a read. */
function countElements(
  history: History,
  read: Operation,
  elementOf: (value: unknown) => Element,
): Map<Element, number> {
  const counts = new Map<Element, number>();
  for (const item of elementsOf(history, read)) {
    const element = elementOf(item);
    counts.set(element, (counts.get(element) ?? 0) + 1);
  }
  return counts;
}

function noteObservation(element: Element, read: Operation, times: number): void {
  if (element.firstSeen === undefined || read.end < element.firstSeen.end) element.firstSeen = read;
  if (element.lastSeen === undefined || read.end > element.lastSeen.end) element.lastSeen = read;
  if (element.latestSeen === undefined || read.begin > element.latestSeen.begin) element.latestSeen = read;
  if (times > 1) element.duplicated = { read, times };
  const first = element.adds[0];
  if (first === undefined || first.begin > read.end) element.unexpected = read;
}

/** Returns the operation that first proved the element to be present: its acknowledged add, or a read that saw it. */
export function knownBy(element: Element): Operation | undefined {
  const { ack, firstSeen } = element;
  if (ack === undefined || firstSeen === undefined) return ack ?? firstSeen;
  return ack.end <= firstSeen.end ? ack : firstSeen;
}

/**
 * Classifies an element. With `lastCallDecides`, if two concurrent reads disagree, the read that was invoked later
 * decides whether the element is present.
 */
export function elementStatus(element: Element, lastCallDecides = false): ElementStatus {
  const confirmation = knownBy(element);
  const { lastMissed, lastSeen, latestSeen } = element;
  if (confirmation === undefined) return 'never-read';
  if (lastMissed === undefined || lastMissed.begin < confirmation.end)
    return lastSeen === undefined ? 'never-read' : 'stable';
  const seenUntil = lastCallDecides ? latestSeen?.begin : lastSeen?.end;
  return seenUntil !== undefined && seenUntil > lastMissed.begin ? 'stable' : 'lost';
}

/** Time in ns from when the element became known to the invocation of the last read that missed it, or 0. */
export function staleLatency(element: Element): number {
  const confirmation = knownBy(element);
  const missed = element.lastMissed;
  if (confirmation === undefined || missed === undefined || missed.begin < confirmation.end) return 0;
  // Two events at the same virtual time are still ordered, so the latency is at least 1 ns.
  return Math.max(1, missed.startTime - confirmation.endTime);
}
