import type { History } from '../../histories/history.ts';
import { firstIndex } from '../../src/core/binary-search.ts';
import { malformed } from '../history/malformed.ts';
import { groupBy, type Operation } from '../history/operations.ts';
import {
  includes,
  isVersionVector,
  parseUpdateName,
  type UpdateName,
  type VersionVector,
} from '../structures/version-vector.ts';

/**
 * An acknowledged update and its causal context: the updates that its replica had delivered (Burckhardt et
 * al. 2014).
 */
export interface Update extends UpdateName {
  readonly op: Operation;
  readonly saw: VersionVector;
}

/** A state that a replica returned, and the updates that it had delivered by then. */
export interface Observation {
  readonly op: Operation;
  readonly seen: VersionVector;
  readonly state: unknown;
}

/** The updates and observations of one replicated object. */
export interface ReplicatedObject {
  readonly updates: readonly Update[];
  readonly observations: readonly Observation[];
  /** Indeterminate updates, whose names are unknown. */
  readonly unsure: readonly Operation[];
}

/**
 * Parses the operations on one object. `read` returns `{ updates, state }`, where `updates` is a version
 * vector. Every other operation is an update and returns `{ update, saw }`: its name (such as `n1:5`) and its
 * replica's version vector before it. An update may also return the resulting `state`.
 */
export function replicatedObject(history: History, ops: readonly Operation[]): ReplicatedObject {
  const updates: Update[] = [];
  const observations: Observation[] = [];
  const unsure: Operation[] = [];
  for (const op of ops) {
    if (op.outcome === 'fail') continue;
    if (op.f === 'read') {
      if (op.outcome === 'ok') observations.push(observationOf(history, op));
    } else if (op.outcome === 'info') {
      unsure.push(op);
    } else {
      const update = updateOf(history, op);
      updates.push(update);
      const { state } = op.result as { readonly state?: unknown };
      if (state !== undefined)
        observations.push({ op, seen: { ...update.saw, [update.origin]: update.number }, state });
    }
  }
  return { updates, observations, unsure };
}

function observationOf(history: History, op: Operation): Observation {
  const { updates, state } = fieldsOf(op);
  if (!isVersionVector(updates) || state === undefined)
    throw malformed(history, op.event, 'an object { updates: { NODE: COUNT }, state }');
  return { op, seen: updates, state };
}

function updateOf(history: History, op: Operation): Update {
  const { update, saw } = fieldsOf(op);
  const name = parseUpdateName(update);
  if (name === undefined || !isVersionVector(saw))
    throw malformed(history, op.event, 'an object { update: "NODE:NUMBER", saw: { NODE: COUNT } }');
  return { ...name, op, saw };
}

function fieldsOf({ result }: Operation): Readonly<Record<string, unknown>> {
  return typeof result === 'object' && result !== null ? (result as Record<string, unknown>) : {};
}

/** The elements in an observation of a collection. */
export function elementsOf(history: History, { op, state }: Observation): readonly unknown[] {
  if (!Array.isArray(state)) throw malformed(history, op.event, 'an object with an array as state');
  return state;
}

/** Whether `earlier` is in the causal context of `later`. */
export function isInCausalContext(later: Update, earlier: Update): boolean {
  return later !== earlier && includes(later.saw, earlier);
}

/** The updates of each origin, in the order in which it made them. */
export function byOrigin(updates: readonly Update[]): ReadonlyMap<string, readonly Update[]> {
  return groupBy(
    updates.toSorted((a, b) => a.number - b.number),
    ({ origin }) => origin,
  );
}

/** The number of updates of one origin, in order, up to a sequence number. */
export function countUpTo(line: readonly Update[], number: number): number {
  return firstIndex(0, line.length, (i) => line[i]!.number > number);
}

/** Determines which indeterminate updates an observation may include. */
export class IndeterminateUpdates {
  private readonly unsure: readonly Operation[];
  private readonly acknowledgedByOrigin: ReadonlyMap<string, readonly Update[]>;

  /** `all` must hold the updates of all objects, because they share one version vector. */
  constructor(all: readonly Update[], unsure: readonly Operation[]) {
    this.unsure = unsure;
    this.acknowledgedByOrigin = byOrigin(all);
  }

  /**
   * Returns the indeterminate updates that the observation may include. Its version vector reveals them by counting
   * more updates from an origin than were acknowledged.
   */
  in({ op, seen }: Observation): readonly Operation[] {
    if (this.unsure.length === 0) return [];
    const originsWithGaps = new Set<string>();
    for (const [origin, count] of Object.entries(seen)) {
      const line = this.acknowledgedByOrigin.get(origin) ?? [];
      const acknowledged = countUpTo(line, count);
      if (acknowledged < count) originsWithGaps.add(origin);
    }
    return this.unsure.filter(
      (update) => update.begin < op.event && (update.node === undefined || originsWithGaps.has(update.node)),
    );
  }
}
