import type { LogEntry } from '../../../checkers/checker.ts';
import type { History } from '../../../histories/history.ts';
import { EPOCH } from '../../core/world/nanos.ts';
import type { Logged } from '../browser/format/header.ts';
import { LEVEL } from '../browser/format/tables.ts';
import type { Names } from './names.ts';
import type { Size, TraceTables } from './trace-tables.ts';

/** The most entries shown per log. A counterexample needs two or three. */
const MAX_ENTRIES = 4;

type Entry = readonly unknown[];

/**
 * The entries of nodes' own logs (`log` operations) that an anomaly refers to, and when each was appended. A log is read
 * at the end of a run, long after the violation happened.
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
    const places = entries.filter((entry) => entry.event === event).map(({ place }) => place);
    if (places.length === 0) return [{ op, node, text: '', time: null }];
    const read = history.time[event]!;
    const timeOf = growth.of(node, log.length, read);
    return places.slice(0, MAX_ENTRIES).map((i) => {
      const { text, time } = partsOf(log[i] as Entry, read);
      return { op, node, text, time: timeOf(i) ?? time };
    });
  });
}

/** Splits an entry into its text and its time, if it contains a reading of the simulated clock. */
function partsOf(entry: Entry, read: number): Pick<Logged, 'text' | 'time'> {
  const isReading = (part: unknown): part is number =>
    typeof part === 'number' && part >= EPOCH && part <= EPOCH + read;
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
  /** When processes began, by node. */
  private readonly starts = new Map<number, number[]>();

  constructor({ sizes, logs }: Pick<TraceTables, 'sizes' | 'logs'>) {
    for (const size of sizes) {
      const fields = at(this.sizes, size.node, () => new Map<string, Size[]>());
      at(fields, size.field, () => []).push(size);
    }
    for (let i = 0; i < logs.time.length; i++)
      if (logs.level[i] === LEVEL.start) at(this.starts, logs.node[i]! - 1, () => []).push(logs.time[i]!);
  }

  /**
   * Returns a function from an entry's index to the time when it was appended. The log is taken to be the list that had
   * `length` entries at the time `read`. Entries from before a crash that shortened the list get null, because it is
   * unknown which entries were lost.
   */
  of(node: number, length: number, read: number): (place: number) => number | null {
    for (const all of this.sizes.get(node)?.values() ?? []) {
      const sizes = all.filter(({ time }) => time <= read);
      if (sizes.at(-1)?.size !== length) continue;
      const shortened = this.starts.get(node)?.findLast((start) => {
        const before = sizes.findLast(({ time }) => time < start)?.size ?? 0;
        return (sizes.find(({ time }) => time >= start)?.size ?? before) < before;
      });
      return (place) => {
        const { time } = sizes[sizes.findLastIndex(({ size }) => size <= place) + 1]!;
        return shortened === undefined || time > shortened ? time : null;
      };
    }
    return () => null;
  }
}

/** Gets the value for a key, inserting a new one if there is none. */
function at<K, V>(map: Map<K, V>, key: K, make: () => V): V {
  let value = map.get(key);
  if (value === undefined) map.set(key, (value = make()));
  return value;
}
