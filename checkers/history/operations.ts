import { byKey as eventsByKey, eventsOf } from '../../histories/groups.ts';
import type { History } from '../../histories/history.ts';
import { INFO, INVOKE, type Key, type Nanos, NEMESIS, OP_TYPES } from '../../histories/op.ts';
import type { Edge } from '../checker.ts';
import type { Words } from './phrase.ts';

/** An invocation of a client together with its completion. */
export interface Operation<A = unknown, R = unknown> {
  readonly f: string;
  readonly key: Key | undefined;
  /** The value of the invocation. */
  readonly argument: A;
  /** The value of the completion; undefined if there was no response. */
  readonly result: R;
  readonly process: number;
  /** The node that responded or, if none did, the node that the request was sent to. */
  readonly node: string | undefined;
  /** `info` also when no completion was recorded. */
  readonly outcome: 'ok' | 'fail' | 'info';
  /** Event index of the invocation. Unlike times, indices never tie. */
  readonly begin: number;
  /** Index of the completion; infinite when the outcome is unknown, as it may still take effect. */
  readonly end: number;
  readonly startTime: Nanos;
  /** Time of the completion; infinite when there is none. */
  readonly endTime: Nanos;
  /** The event to cite in a counterexample: the completion if there is one, otherwise the invocation. */
  readonly event: number;
}

/**
 * Returns all client operations in invocation order, omitting completions without an invocation. Each takes
 * about 150 bytes, so performance-critical checkers read the columns instead.
 */
export function operationsOf(history: History): Operation[] {
  const out: Operation[] = [];
  for (let i = 0; i < history.length; i++) {
    if (history.type[i] === INVOKE && history.process[i] !== NEMESIS) out.push(operationAt(history, i));
  }
  return out;
}

/** Returns the operation whose invocation has index `begin`. */
export function operationAt(history: History, begin: number): Operation {
  const pair = history.pair[begin]!;
  const type = pair < 0 ? INFO : history.type[pair]!;
  return {
    f: history.fName(begin),
    key: history.key(begin),
    argument: history.value(begin),
    result: pair < 0 ? undefined : history.value(pair),
    process: history.process[begin]!,
    node: (pair < 0 ? undefined : history.node(pair)) ?? history.node(begin),
    outcome: OP_TYPES[type] as Operation['outcome'],
    begin,
    end: type === INFO ? Number.POSITIVE_INFINITY : pair,
    startTime: history.time[begin]!,
    endTime: pair < 0 ? Number.POSITIVE_INFINITY : history.time[pair]!,
    event: pair < 0 || type === INFO ? begin : pair,
  };
}

/**
 * Yields the operations with these functions for one key at a time, in invocation order. Operations without a
 * key are grouped under undefined. Memory use is one key's operations plus 8 bytes per event.
 */
export function* operationsByKey(
  history: History,
  functions: readonly string[],
): IterableIterator<[key: Key | undefined, operations: Operation[]]> {
  const wanted = history.fNames.map((name) => functions.includes(name));
  const keys = eventsByKey(history);
  for (const [g, key] of keys.names.entries()) {
    const operations: Operation[] = [];
    for (const i of eventsOf(keys, g)) {
      if (history.type[i] === INVOKE && wanted[history.f[i]!]) operations.push(operationAt(history, i));
    }
    if (operations.length > 0) yield [key, operations];
  }
}

/** Creates an edge for an anomaly's cycle. */
export function edge(from: Operation, to: Operation, kind: Edge['kind'], text: Words): Edge<Words> {
  return { from: from.event, to: to.event, kind, text };
}

/** Groups operations by key, in order. Operations without a key are grouped under undefined. */
export function byKey(operations: readonly Operation[]): Map<Key | undefined, Operation[]> {
  return groupBy(operations, (op) => op.key);
}

/** Groups items by key. Groups are in order of first appearance. */
export function groupBy<T, K>(items: Iterable<T>, keyOf: (item: T) => K): Map<K, T[]> {
  const groups = new Map<K, T[]>();
  for (const item of items) {
    const key = keyOf(item);
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [item]);
    else group.push(item);
  }
  return groups;
}
