import type { LogEntry } from '../../../checkers/checker.ts';
import type { History } from '../../../histories/history.ts';
import { EPOCH } from '../../core/world/nanos.ts';
import type { Logged } from '../browser/format/header.ts';
import { LEVEL } from '../browser/format/tables.ts';
import type { Names } from './names.ts';
import type { Size, TraceTables } from './trace-tables.ts';

/** The maximum number of entries shown per log. A counterexample needs two or three. */
const MAX_ENTRIES = 4;

type Entry = readonly unknown[];

/**
 * Returns the entries of nodes' own logs (`log` operations) that an anomaly refers to, with the time at which each was appended. The
 * time of the operation is no help, because a log is read at the end of a run, long after the violation.
 */
export function loggedOf(
  entries: readonly LogEntry[],
  logs: readonly { readonly op: number; readonly event: number }[],
  history: History,
  nodes: Names,
  growth: LogGrowth,
): Logged[] {
  return logs.flatMap(({ op, event }) => {
    const log = history.fName(event) === 'log' ? history.value(event) : undefined;
    const name = history.node(event);
    if (!Array.isArray(log) || name === undefined) return [];
    const node = nodes.number(name);
    const indexes = entries.filter((entry) => entry.event === event).map(({ place }) => place);
    if (indexes.length === 0) return [{ op, node, text: '', time: null }];
    const readAt = history.time[event]!;
    const timeOf = growth.of(node, log.length, readAt);
    return indexes.slice(0, MAX_ENTRIES).map((i) => {
      const { text, time } = partsOf(log[i] as Entry, readAt);
      return { op, node, text, time: timeOf(i) ?? time };
    });
  });
}

/** Splits an entry into its text and its time, if it contains a reading of the simulated clock. */
function partsOf(entry: Entry, readAt: number): Pick<Logged, 'text' | 'time'> {
  const isReading = (part: unknown): part is number =>
    typeof part === 'number' && part >= EPOCH && part <= EPOCH + readAt;
  const reading = entry.find(isReading);
  const parts = entry.filter((part) => part !== null && !isReading(part));
  return {
    text: parts.map((part) => (typeof part === 'string' ? part : JSON.stringify(part))).join(' '),
    time: reading === undefined ? null : reading - EPOCH,
  };
}

/** Tracks how the lists in nodes' state grew, as far as the trace records that state. */
export class LogGrowth {
  /** Sizes of each list, by node and field. */
  private readonly sizes = new Map<number, Map<string, Size[]>>();
  /** The start times of each node's processes. */
  private readonly starts = new Map<number, number[]>();

  constructor({ sizes, logs }: Pick<TraceTables, 'sizes' | 'logs'>) {
    for (const size of sizes) {
      const fields = getOrCreate(this.sizes, size.node, () => new Map<string, Size[]>());
      getOrCreate(fields, size.field, () => []).push(size);
    }
    for (let i = 0; i < logs.time.length; i++)
      if (logs.level[i] === LEVEL.start)
        getOrCreate(this.starts, logs.node[i]! - 1, () => []).push(logs.time[i]!);
  }

  /**
   * Returns a function from an entry's index to the time when it was appended. The log is assumed to be the list that had `length`
   * entries at `readAt`. Entries from before a crash that shortened the list get null, because it is unknown which entries were
   * lost.
   */
  of(node: number, length: number, readAt: number): (place: number) => number | null {
    for (const fieldSizes of this.sizes.get(node)?.values() ?? []) {
      const sizes = fieldSizes.filter(({ time }) => time <= readAt);
      if (sizes.at(-1)?.size !== length) continue;
      const shortenedAt = this.starts.get(node)?.findLast((start) => {
        const before = sizes.findLast(({ time }) => time < start)?.size ?? 0;
        return (sizes.find(({ time }) => time >= start)?.size ?? before) < before;
      });
      return (place) => {
        const { time } = sizes[sizes.findLastIndex(({ size }) => size <= place) + 1]!;
        return shortenedAt === undefined || time > shortenedAt ? time : null;
      };
    }
    return () => null;
  }
}

/** Gets the value for a key, inserting the result of `create` if the key is absent. */
function getOrCreate<K, V>(map: Map<K, V>, key: K, create: () => V): V {
  let value = map.get(key);
  if (value === undefined) map.set(key, (value = create()));
  return value;
}
