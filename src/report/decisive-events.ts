import type { Anomaly } from '../../checkers/checker.ts';
import type { History } from '../../histories/history.ts';
import { INVOKE, NEMESIS } from '../../histories/op.ts';
import { HEAL } from '../core/controller/interpreter.ts';
import type { Nanos } from '../core/world/nanos.ts';

/**
 * The events that date a violation. Final reads only reveal what went wrong earlier, so they count only if the counterexample has nothing else.
 * An entry of a node's log counts as the operation that it is about.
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
const healings = new WeakMap<History, Nanos>();

function operationsIn(history: History, healed: Nanos): OperationsByValue {
  let index = indexes.get(history);
  if (index === undefined) indexes.set(history, (index = new OperationsByValue(history, healed)));
  return index;
}

function healedAt(history: History): Nanos {
  let healed = healings.get(history);
  if (healed === undefined) healings.set(history, (healed = findHealing(history)));
  return healed;
}

/** An index of the client operations before the final reads, by their arguments and results. */
class OperationsByValue {
  /** The last operation with a value, by its JSON. */
  private readonly last = new Map<string, number>();
  /** Values of more than one operation, which identify none: an order such as `attack`, unlike a council's number. */
  private readonly shared = new Set<string>();

  constructor(history: History, until: Nanos) {
    for (let i = 0; i < history.length && history.time[i]! < until; i++) {
      if (history.type[i] !== INVOKE || history.process[i] === NEMESIS) continue;
      const end = history.pair[i]!;
      const answer = end < 0 ? null : history.value(end);
      // Skip list results: they contain other operations' values and do not identify this one.
      const values = [history.value(i), ...(Array.isArray(answer) ? [] : partsOf(answer))];
      for (const key of new Set(values.map((value) => JSON.stringify(value)))) {
        if (this.last.has(key)) this.shared.add(key);
        this.last.set(key, i);
      }
    }
  }

  /** The operation that a log entry refers to: the only one that shares a part of it, or else the last with its last part. */
  about(entry: unknown): number[] {
    const keys = partsOf(entry).map((part) => JSON.stringify(part));
    const key = keys.find((one) => this.last.has(one) && !this.shared.has(one)) ?? keys.at(-1)!;
    const found = this.last.get(key);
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
