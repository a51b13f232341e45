import type { History } from '../../histories/history.ts';
import type { Findings } from '../findings.ts';
import { nodeOfOperation } from '../history/final-reads.ts';
import { identity } from '../history/identity.ts';
import { checkLogged, checkLogsGrow, keptStateOf, supersededLogs } from '../history/log-consistency.ts';
import { lastLogs } from '../history/node-logs.ts';
import { operationsOf } from '../history/operations.ts';
import { describeEvent, entriesOf, type LoggedEvent } from './event-logs.ts';

/**
 * Checks for *inconsistent-log*. The logs must be accurate, because causality is derived from them. A log must extend
 * its node's earlier logs, contain the timestamps that the node returned to clients, and receive only messages that
 * were sent.
 */
export function checkLogEntries(
  history: History,
  findings: Findings,
  events: ReadonlyMap<string, readonly LoggedEvent[]>,
): void {
  const ops = operationsOf(history);
  const logs = lastLogs(history, ops);
  const keptState = keptStateOf(history);
  checkLogsGrow(findings, supersededLogs(ops, logs), keptState);
  const stamped = ops.filter(
    ({ f, result }) =>
      (f === 'local' || f === 'send') && (typeof result === 'number' || Array.isArray(result)),
  );
  for (const log of logs) {
    const stamps = new Set(events.get(log.node)!.map(({ stamp }) => identity(stamp)));
    const missing = stamped.filter(({ result }) => !stamps.has(identity(result)));
    checkLogged(history, findings, log, missing, keptState);
  }
  const isComplete = (node: string) =>
    logs.some((log) => log.node === node && log.final) && keptState(node, 0, history.length);
  // Without `send` operations, the history does not show which nodes exist.
  if (!ops.some(({ f }) => f === 'send') || ![...new Set(ops.map(nodeOfOperation))].every(isComplete)) return;
  for (const event of [...events.values()].flat()) {
    if (event.what !== 'receive' || event.sending !== null) continue;
    const explain = () => `${describeEvent(event)} received a message that no node sent.`;
    findings.add('inconsistent-log', [event.read], explain, undefined, () => ({ entries: entriesOf(event) }));
  }
}
