import type { Findings } from '../findings.ts';
import { formatValue } from '../history/describe.ts';
import { checkLogged, checkLogsGrow, type KeptState } from '../history/log-consistency.ts';
import { entriesAbout } from '../history/node-logs.ts';
import { type Message, type NodeLog, type Run, seeLogs } from './logs.ts';

/**
 * *inconsistent-log*: the logs must be accurate, because FIFO and causal order are derived from them. A log
 * must extend its node's earlier logs, list each acknowledged broadcast once, and list none that was not
 * requested.
 */
export function checkLogEntries(run: Run, findings: Findings, keptState: KeptState): void {
  const { history, logs, earlier, superseded, requests, messageOf } = run;
  checkLogsGrow(findings, superseded, keptState);
  for (const log of [...logs, ...earlier]) checkSent(run, findings, log, keptState);
  // Some programs log only their deliveries.
  if (logs.every(({ sent }) => sent.length === 0)) return;
  for (const log of logs) {
    const sent = new Set(log.sent.map(({ message }) => message));
    const missing = requests.filter(({ argument }) => !sent.has(messageOf(argument)));
    checkLogged(history, findings, log, missing, keptState);
  }
}

function checkSent(
  { history, messageOf }: Run,
  findings: Findings,
  log: NodeLog,
  keptState: KeptState,
): void {
  const { node, read } = log;
  const seen = new Set<Message>();
  for (const { message } of log.sent) {
    const { request, value } = message;
    const isRequested = request !== undefined && request.begin < read.end;
    // After a restart a node may repeat an unfinished broadcast.
    const isRepeated = seen.has(message) && keptState(node, 0, read.end);
    seen.add(message);
    if (isRequested && !isRepeated) continue;
    const how = isRequested ? ' twice' : ', which no client had requested';
    const explain = () => `${node} broadcast message ${formatValue(value)}${how}: ${seeLogs(history, log)}.`;
    findings.add('inconsistent-log', [read.event], explain, read.key, () => ({
      entries: entriesAbout(
        [read],
        ([what, logged]) => what === 'broadcast' && messageOf(logged) === message,
      ),
    }));
  }
}
