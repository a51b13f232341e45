import type { Range, TransactionEvent } from './steps.ts';

/** An index of the appends of a history, by key. */
export class Writes {
  private readonly keys = new Set<number>();
  /** For each key and element, the last event of the appending transaction. */
  private readonly rolledBack = new Map<number, Map<unknown, number>>();
  private readonly acknowledged = new Map<number, Map<unknown, number>>();

  constructor(events: readonly TransactionEvent[]) {
    for (const { event, isAcknowledged, steps } of events) {
      for (const step of steps) {
        if (step[0] === 'append-rollback') record(this.rolledBack, step[1], step[2], event);
        if (step[0] !== 'append') continue;
        this.keys.add(step[1]);
        if (isAcknowledged) record(this.acknowledged, step[1], step[2], event);
      }
    }
  }

  /** The keys in a range that any transaction tried to append to. */
  keysIn([low, high]: Range): number[] {
    if (high - low >= this.keys.size) return [...this.keys].filter((key) => low <= key && key <= high);
    const keys: number[] = [];
    for (let key = low; key <= high; key++) if (this.keys.has(key)) keys.push(key);
    return keys;
  }

  /** The event of the transaction that appended this element and then rolled back to a savepoint. */
  rollbackOf(key: number, element: unknown): number | undefined {
    return this.rolledBack.get(key)?.get(element);
  }

  /** The acknowledged elements of a key, each with the completion of its transaction. */
  acknowledgedOf(key: number): ReadonlyMap<unknown, number> {
    return this.acknowledged.get(key) ?? new Map<unknown, number>();
  }
}

function record(index: Map<number, Map<unknown, number>>, key: number, element: number, event: number): void {
  const elements = index.get(key) ?? new Map<unknown, number>();
  index.set(key, elements.set(element, event));
}
