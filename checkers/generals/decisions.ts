import type { History } from '../../histories/history.ts';
import type { Nanos } from '../../histories/op.ts';
import type { LogEntry } from '../checker.ts';
import { identity } from '../history/identity.ts';
import { malformed } from '../history/malformed.ts';
import { entriesAbout, type LastLog, lastLogs } from '../history/node-logs.ts';
import { operationsOf } from '../history/operations.ts';

/** One general's decisions, according to its log. */
export interface Decisions extends LastLog {
  /** The decisions, keyed by the `identity` of their subject. */
  readonly of: ReadonlyMap<unknown, { readonly subject: unknown; readonly decision: unknown }>;
}

/** Parses each node's last `log`, a list of `[subject, decision]`. */
export function decisionsOf(history: History, within: Nanos): Decisions[] {
  const logs = lastLogs(history, operationsOf(history), within);
  return logs.map((log) => ({ ...log, of: entriesOf(history, log) }));
}

function entriesOf(history: History, { read }: LastLog): Decisions['of'] {
  const { result, event } = read;
  const isPair = (entry: unknown): entry is [unknown, unknown] => Array.isArray(entry) && entry.length === 2;
  if (!Array.isArray(result) || !result.every(isPair))
    throw malformed(history, event, 'a list of [subject, decision]');
  return new Map(result.map(([subject, decision]) => [identity(subject), { subject, decision }]));
}

/** Returns references to the log entries about the subject `id`, for a counterexample. */
export function decisionsAbout(id: unknown, ...logs: readonly Decisions[]): LogEntry[] {
  return entriesAbout(
    logs.map(({ read }) => read),
    ([subject]) => identity(subject) === id,
  );
}
