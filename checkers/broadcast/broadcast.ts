import type { History } from '../../histories/history.ts';
import type { Checker, LogEntry, Verdict } from '../checker.ts';
import { type Deadline, earlyReadBlindSpots, ZERO_DEADLINE } from '../deadline.ts';
import { Findings } from '../findings.ts';
import type { AnomalyName } from '../glossary/anomalies.ts';
import { keptStateOf } from '../history/log-consistency.ts';
import { entriesAbout } from '../history/node-logs.ts';
import { byKey, type Operation, operationsOf } from '../history/operations.ts';
import { requireDeadline, requireKnownOptions } from '../known-options.ts';
import {
  checkCreation,
  checkDelivery,
  checkDeliveryAgreement,
  checkDuplication,
  checkSelfDelivery,
} from './delivery.ts';
import { BROADCAST_LEVELS, type BroadcastLevel, LEVELS } from './levels.ts';
import { checkLogEntries } from './log-entries.ts';
import { type Message, type Run, readRun } from './logs.ts';
import { checkCausal, checkFifo, checkTotal } from './orders.ts';
import type { Report } from './report.ts';

/** Options of `broadcast`. */
export interface BroadcastOptions {
  /** The level of broadcast to check. Default `reliable`. */
  readonly level?: BroadcastLevel;
  /** Deadline for delivery. Default: the time of the last logs. */
  readonly deadline?: Deadline;
}

/**
 * Broadcast among nodes (Hadzilacos and Toueg, A modular approach to fault-tolerant broadcasts and related
 * problems, 1994). Operations: `broadcast` (value: a unique message; ok: the node has broadcast it) on the
 * node that is to broadcast it, and `log` (completion value: all that the node has done so far, in its own
 * order, as `["broadcast", m]` and `["deliver", m]`); the last log from each node counts. The key identifies the
 * group of nodes.
 *
 * Best-effort broadcast requires *self-delivery* (a node delivers what it acknowledged; also called
 * validity), *delivery* (all other nodes do too, if the sender survives), no *duplication* and no *creation*.
 * Reliable broadcast adds *delivery-agreement* (if one node delivers a message, all do), which implies
 * *delivery*. Stronger levels add *fifo-order* (each sender's order), *causal-order* (a message follows those
 * that its sender had delivered) and *total-order* (the same order on all nodes).
 *
 * The delivery properties are liveness properties. They are checked on logs that were read after all
 * broadcasts and faults had ended, so a permanently crashed node is exempt. At every level, earlier logs must
 * also be free of duplication and creation, and all logs must agree with the history (*inconsistent-log*).
 *
 * `details.broken` counts the violations of all properties, required or not, and `details.levels` lists the
 * levels that the history allows.
 */
export function broadcast(options: BroadcastOptions = {}): Checker {
  requireKnownOptions('broadcast', options, { level: 0, deadline: 0 });
  requireDeadline('broadcast', options.deadline);
  const level = options.level ?? 'reliable';
  return {
    name: `${level}-broadcast`,
    about: `${level} broadcast: ${LEVELS[level].map((kind) => ABOUT[kind]).join(', ')}`,
    looksAt: ['broadcast', 'log'],
    check: (history) => checkBroadcast(history, level, options.deadline ?? ZERO_DEADLINE),
  };
}

const ABOUT: Readonly<Record<string, string>> = {
  'self-delivery': 'what is acknowledged is delivered',
  delivery: 'by every node if the sender lives',
  duplication: 'once',
  creation: 'nothing else is',
  'delivery-agreement': 'by all nodes or none',
  'fifo-order': "in each sender's order",
  'causal-order': 'in causal order',
  'total-order': 'in one order everywhere',
};

const CHECKS = [
  checkSelfDelivery,
  checkDelivery,
  checkDuplication,
  checkCreation,
  checkDeliveryAgreement,
  checkFifo,
  checkCausal,
  checkTotal,
];

function checkBroadcast(history: History, level: BroadcastLevel, deadline: Deadline): Verdict {
  const findings = new Findings(history);
  const notRequired: Record<string, number> = {};
  const required: readonly string[] = LEVELS[level];
  const operations = operationsOf(history).filter((op) => op.f === 'broadcast' || op.f === 'log');
  const counts = { broadcasts: 0, logs: 0, deliveries: 0 };
  const keptState = keptStateOf(history);
  const runs = [...byKey(operations)].map(([key, ops]) => {
    const run = readRun(history, ops, deadline.within);
    const report: Report = (kind, proof, about, words) => {
      if (required.includes(kind)) {
        const events = proof.map((op) => op.event);
        findings.add(kind, events, words, key, () => ({ entries: entriesOf(run, kind, proof, about) }));
      } else notRequired[kind] = (notRequired[kind] ?? 0) + 1;
    };
    for (const check of CHECKS) check(run, report);
    checkLogEntries(run, findings, keptState);
    counts.broadcasts += run.requests.length;
    counts.logs += run.logs.length;
    for (const { deliveredAt } of run.logs) counts.deliveries += deliveredAt.size;
    return run;
  });
  const broken = { ...findings.counts(), ...notRequired };
  const levels = BROADCAST_LEVELS.filter((each) =>
    [...LEVELS[each], 'inconsistent-log'].every((kind) => !(kind in broken)),
  );
  const details = { broken, levels, silentNodes: [...new Set(runs.flatMap(({ silent }) => silent))].sort() };
  return findings.verdict(`${level}-broadcast`, {
    compared: { count: counts.deliveries, unit: 'delivered message' },
    counts,
    vacuous: whyVacuous(runs, required, deadline),
    details,
  });
}

/** Properties whose counterexamples need only deliveries, not the broadcast entries. */
const DELIVERY_ONLY: readonly AnomalyName[] = ['duplication', 'delivery-agreement', 'total-order'];

/** The entries about these messages in the logs that prove an anomaly. */
function entriesOf(
  { messageOf }: Run,
  kind: AnomalyName,
  proof: readonly Operation[],
  about: readonly Message[],
): LogEntry[] {
  return entriesAbout(
    proof,
    ([what, value]) =>
      about.includes(messageOf(value)) && (what === 'deliver' || !DELIVERY_ONLY.includes(kind)),
  );
}

function whyVacuous(runs: readonly Run[], required: readonly string[], deadline: Deadline): string[] {
  const logs = runs.flatMap((run) => run.logs);
  if (logs.length === 0) return ['no log operation succeeded, so no node reported what it had delivered'];
  const out: string[] = [];
  if (logs.every(({ deliveredAt }) => deliveredAt.size === 0)) out.push('no message was ever delivered');
  const early = logs.filter((log) => log.early).length;
  out.push(...earlyReadBlindSpots(early, deadline, 'final log'));
  if (early === 0 && logs.filter(({ final }) => final).length < 2)
    out.push('fewer than two logs were read after all broadcasts and faults had ended');
  const sent = logs.flatMap((log) => log.sent);
  if (required.includes('fifo-order') && sent.every(({ previous }) => previous === undefined))
    out.push('no node broadcast two messages, so FIFO order was not tested');
  if (required.includes('causal-order') && sent.every(({ delivered }) => delivered.length === 0))
    out.push('no node broadcast a message after delivering one, so causal order was not tested');
  if (required.includes('total-order') && logs.every(({ deliveredAt }) => deliveredAt.size < 2))
    out.push('no node delivered two messages, so total order was not tested');
  return out;
}
