import type { Anomaly } from '../../checkers/checker.ts';
import type { History } from '../../histories/history.ts';
import { INVOKE, NEMESIS } from '../../histories/op.ts';
import { HEAL } from '../core/controller/interpreter.ts';
import type { Nanos } from '../core/world/nanos.ts';

/**
 * Returns the events that determine when a violation happened. Final reads only reveal what went wrong earlier, so they count only
 * if the counterexample has nothing else. An entry of a node's log counts as the operation that it refers to.
 */
export function decisiveEvents({ ops, entries = [] }: Anomaly, history: History): readonly number[] {
  const healed = healedAt(history);
  const logged = entries.flatMap(({ event, place }) =>
    operationsIn(history, healed).about((history.value(event) as readonly unknown[] | null)?.[place]),
  );
  const early = [...ops, ...logged].filter((i) => history.time[i]! < healed);
  return early.length === 0 ? ops : early;
}

/** A history may have hundreds of anomalies, so its index and its time of healing are computed once. */
const indexes = new WeakMap<History, OperationsByValue>();
const healTimes = new WeakMap<History, Nanos>();

function operationsIn(history: History, healed: Nanos): OperationsByValue {
  let index = indexes.get(history);
  if (index === undefined) indexes.set(history, (index = new OperationsByValue(history, healed)));
  return index;
}

/** The time of the final healing, or infinity if there was none. */
export function healedAt(history: History): Nanos {
  let healed = healTimes.get(history);
  if (healed === undefined) healTimes.set(history, (healed = findHealing(history)));
  return healed;
}

/** An index of the client operations before the final reads, by their arguments and results. */
class OperationsByValue {
  /** Maps the JSON of a value to the last operation that has this value. */
  private readonly lastOperation = new Map<string, number>();
  /** Values that occur in several operations, and so identify none of them, such as the order `attack` of the Byzantine generals. */
  private readonly ambiguousValues = new Set<string>();

  constructor(history: History, until: Nanos) {
    for (let i = 0; i < history.length && history.time[i]! < until; i++) {
      if (history.type[i] !== INVOKE || history.process[i] === NEMESIS) continue;
      const end = history.pair[i]!;
      const answer = end < 0 ? null : history.value(end);
      // Skip list results, which contain other operations' values and so do not identify this operation.
      const values = [history.value(i), ...(Array.isArray(answer) ? [] : partsOf(answer))];
      for (const key of new Set(values.map((value) => JSON.stringify(value)))) {
        if (this.lastOperation.has(key)) this.ambiguousValues.add(key);
        this.lastOperation.set(key, i);
      }
    }
  }

  /**
   * Finds the operation that a log entry refers to. That is the only operation with one of the entry's values or, if no value is
   * unique, the last operation with the entry's last value.
   */
  about(entry: unknown): number[] {
    const keys = partsOf(entry).map((part) => JSON.stringify(part));
    const key =
      keys.find((candidate) => this.lastOperation.has(candidate) && !this.ambiguousValues.has(candidate)) ??
      keys.at(-1)!;
    const found = this.lastOperation.get(key);
    return found === undefined ? [] : [found];
  }
}

function partsOf(value: unknown): readonly unknown[] {
  return typeof value === 'object' && value !== null ? Object.values(value) : [value];
}

/** The time at which all faults were healed for the final reads. */
function findHealing(history: History): Nanos {
  for (let i = history.length - 1; i >= 0; i--)
    if (history.process[i] === NEMESIS && history.type[i] === INVOKE && history.fName(i) === HEAL)
      return history.time[i]!;
  return Number.POSITIVE_INFINITY;
}
