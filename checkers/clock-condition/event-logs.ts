import type { History } from '../../histories/history.ts';
import type { LogEntry } from '../checker.ts';
import { formatValue } from '../history/describe.ts';
import { malformed } from '../history/malformed.ts';
import { lastLogs } from '../history/node-logs.ts';
import { operationsOf } from '../history/operations.ts';

/** One event in a node's log. */
export interface LoggedEvent {
  readonly node: string;
  /** Index in the node's log. */
  readonly place: number;
  readonly what: 'local' | 'send' | 'receive';
  readonly message: string | null;
  readonly stamp: unknown;
  /** The history's event that holds the log. */
  readonly read: number;
  /** The node's previous event and, for a receive, the matching send if it is in a log. */
  previous: LoggedEvent | null;
  sending: LoggedEvent | null;
}

/** Parses each node's last log, and links receives to their sends. */
export function loggedEvents(history: History): Map<string, LoggedEvent[]> {
  const logs = new Map<string, LoggedEvent[]>();
  const sendings = new Map<string, LoggedEvent>();
  for (const { node, read } of lastLogs(history, operationsOf(history))) {
    if (!Array.isArray(read.result)) throw malformed(history, read.event, 'a list of events');
    const events: LoggedEvent[] = [];
    for (const entry of read.result as readonly unknown[]) {
      if (!isEntry(entry)) throw malformed(history, read.event, 'a list of [event, message, timestamp]');
      const [what, message, stamp] = entry;
      const place = events.length;
      const previous = events[place - 1] ?? null;
      const event = { node, place, what, message, stamp, read: read.event, previous, sending: null };
      events.push(event);
      if (what === 'send') sendings.set(message!, event);
    }
    logs.set(node, events);
  }
  for (const events of logs.values()) {
    for (const event of events) {
      if (event.what === 'receive') event.sending = sendings.get(event.message!) ?? null;
    }
  }
  return logs;
}

type Entry = readonly [what: LoggedEvent['what'], message: string | null, stamp: unknown];

function isEntry(entry: unknown): entry is Entry {
  if (!Array.isArray(entry) || entry.length !== 3) return false;
  const [what, message] = entry;
  return what === 'local' || ((what === 'send' || what === 'receive') && typeof message === 'string');
}

/** Describes an event: `n1's event 3 (send of message "n1-2", timestamp 7)`. */
export function describeEvent({ node, place, what, message, stamp }: LoggedEvent): string {
  const action =
    message === null ? what : `${what === 'receive' ? 'receipt' : what} of message ${formatValue(message)}`;
  return `${node}'s event ${place + 1} (${action}, timestamp ${formatValue(stamp)})`;
}

/** References to these events' log entries, for an anomaly. */
export function entriesOf(...events: readonly LoggedEvent[]): LogEntry[] {
  return events.map(({ read, place }) => ({ event: read, place }));
}
