import type { LogEntry } from '../../../checkers/checker.ts';
import type { History } from '../../../histories/history.ts';
import { EPOCH } from '../../core/world/nanos.ts';
import type { Logged } from '../browser/format/header.ts';
import { LEVEL } from '../browser/format/tables.ts';
import type { Names } from './names.ts';
import type { Size, TraceTables } from './trace-tables.ts';

/** Entries of one log that are shown: a proof needs two or three. */
const MOST = 4;

type Entry = readonly unknown[];

/**
 * The entries of nodes' own logs (`log` operations) that an anomaly is about, and when each was made. A log is read at the end of a run; what went
 * wrong did so long before.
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
    return places.slice(0, MOST).map((i) => {
      const { text, time } = partsOf(log[i] as Entry, read);
      return { op, node, text, time: timeOf(i) ?? time };
    });
  });
}

/** Some entries say when they were made, by a simulated clock. */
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

/** The growth of the lists that nodes hold, as far as the trace has their memory. */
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
   * When each entry of a log came into it, by its place: the log is the list that had as many entries when it was read. Null for what came
   * before a crash that has shortened the list, since nobody knows which entries it took.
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

/** The value under a key, made and put there if there is none. */
function at<K, V>(map: Map<K, V>, key: K, make: () => V): V {
  let value = map.get(key);
  if (value === undefined) map.set(key, (value = make()));
  return value;
}
