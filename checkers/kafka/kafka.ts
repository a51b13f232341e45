import type { History } from '../../histories/history.ts';
import type { Checker, Verdict } from '../checker.ts';
import { Findings } from '../findings.ts';
import { count } from '../history/describe.ts';
import { requireKnownOptions } from '../known-options.ts';
import { reportGroupPositions } from './group-positions.ts';
import {
  countUnseen,
  reportDuplicates,
  reportInconsistentOffsets,
  reportLostWrites,
  reportPrecommittedReads,
  reportWrongReads,
} from './log-anomalies.ts';
import { reportPollOrder, reportSendOrder } from './order-anomalies.ts';
import { readLogs } from './partitions.ts';
import { reportTornTransactions } from './torn-transactions.ts';
import { reportCycles } from './transaction-cycles.ts';
import { reportUndelivered } from './undelivered.ts';

/** Options of `kafka`. */
export interface KafkaOptions {
  /** Whether the writes of transactions must not interleave. Default false: Kafka lets them. */
  readonly isolatedWrites?: boolean;
  /**
   * Whether all subscribed clients form one group that begins at the start of each log, and commits offsets only with `commit`
   * and `txn`. The checker then also checks where its members resume. Default false.
   */
  readonly consumerGroup?: boolean;
}

/**
 * Append-only logs like Kafka's (Jepsen's `kafka`, also Maelstrom's). Operations: `send`, `poll` and `txn`,
 * whose value is a list of `["send", key, value]`, completed as `["send", key, [offset, value]]` (offset null
 * when it isn't known), and `["poll"]`, or `["poll", { key: offset }]` with where to begin, completed as
 * `["poll", { key: [[offset, value], ...] }]`; `abort`, a transaction that is never committed; `assign` and
 * `subscribe` (value: keys); `commit`, completed as `{ key: offset }`. The key names a log,
 * values are unique. Some client must poll each log from its beginning.
 *
 * Reports *lost-write*, *duplicate*, *inconsistent-offsets*, *aborted-read*, *precommitted-read*,
 * *unexpected*, *poll-skip*, *nonmonotonic-poll*, *nonmonotonic-send* (these three also as `int-...` within
 * one operation), *G1c*, with `isolatedWrites` *G0*, and with `consumerGroup` *lost-offset*. Acknowledged messages that nobody has polled yet,
 * without a later one polled, are counted as unseen. They are lost if polls from their offsets
 * still return nothing two minutes after the last fault.
 */
export function kafka(options: KafkaOptions = {}): Checker {
  requireKnownOptions('kafka', options, { isolatedWrites: 0, consumerGroup: 0 });
  return {
    name: 'kafka',
    about: 'append-only logs: no lost, duplicated or skipped messages; consistent, increasing offsets',
    looksAt: ['send', 'poll', 'txn'],
    covers: ['*'],
    check: (history) => checkLogs(history, options),
  };
}

function checkLogs(
  history: History,
  { isolatedWrites = false, consumerGroup = false }: KafkaOptions,
): Verdict {
  const findings = new Findings(history);
  const logs = readLogs(history, consumerGroup);
  const { operations, partitions } = logs;
  const counts = { logs: partitions.size, sent: 0, polled: 0, unseen: 0 };
  for (const partition of partitions.values()) {
    counts.sent += partition.sends.size;
    counts.polled += partition.polled.size;
    counts.unseen += countUnseen(partition);
    reportInconsistentOffsets(history, findings, partition);
    reportDuplicates(history, findings, partition);
    reportLostWrites(history, findings, partition);
    reportWrongReads(history, findings, partition);
  }
  reportUndelivered(history, findings, partitions.values());
  for (const operation of operations) reportPrecommittedReads(history, findings, operation);
  const context = { history, findings, partitions };
  reportPollOrder(context, operations);
  reportSendOrder(context, operations);
  counts.unseen += reportTornTransactions(context, operations);
  if (consumerGroup) reportGroupPositions(context, operations);
  reportCycles(history, findings, logs, isolatedWrites);
  const vacuous: string[] = [];
  if (counts.polled === 0) vacuous.push('no message was ever polled');
  else if (counts.unseen > 0)
    vacuous.push(
      `no consumer polled ${count(counts.unseen, 'acknowledged message')}, so loss could go unnoticed`,
    );
  return findings.verdict('kafka', {
    compared: { count: counts.polled, unit: 'polled message' },
    counts,
    vacuous,
  });
}
