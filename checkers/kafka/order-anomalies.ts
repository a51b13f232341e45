import type { History } from '../../histories/history.ts';
import type { Findings } from '../findings.ts';
import { count, formatValue } from '../history/describe.ts';
import { groupBy } from '../history/operations.ts';
import { phrase, type Words } from '../history/phrase.ts';
import type { LogOperation, Message, Partition } from './partitions.ts';
import { nameOf } from './wording.ts';

interface Context {
  readonly history: History;
  readonly findings: Findings;
  readonly partitions: ReadonlyMap<string, Partition>;
}

/**
 * Checks that each of a process's polls of a log continues where the previous one ended. *nonmonotonic-poll*:
 * it goes backwards. *poll-skip*: it skips a known message. The prefix `int-` means that both polls are in
 * one operation. An `assign` resets the position. While subscribed, a rebalance can happen at any time, so
 * only polls within one operation are compared.
 */
export function reportPollOrder(context: Context, operations: readonly LogOperation[]): void {
  for (const own of groupBy(operations, ({ op }) => op.process).values()) {
    let last = new Map<string, Message>();
    let subscribed = false;
    for (const { op, polls } of own) {
      if (op.f === 'assign' || op.f === 'subscribe') {
        last = new Map();
        // Even an indeterminate `subscribe` may have taken effect.
        if (op.outcome !== 'fail') subscribed = op.f === 'subscribe';
      }
      if (op.outcome !== 'ok') continue;
      if (subscribed) last = new Map();
      for (const message of polls.flat()) {
        const before = last.get(message.partition);
        if (before !== undefined) comparePolls(context, before, message);
        last.set(message.partition, message);
      }
    }
  }
}

function comparePolls({ history, findings, partitions }: Context, before: Message, after: Message): void {
  const partition = partitions.get(after.partition)!;
  const from = partition.rank.get(before.offset!)!;
  const to = partition.rank.get(after.offset!)!;
  if (to === from + 1) return;
  const prefix = before.op === after.op ? 'int-' : '';
  const { name } = partition;
  const polled = () => phrase`${nameOf(history, before.op)} returned offset ${before.offset} of log ${name}`;
  if (to <= from) {
    const explain = () =>
      phrase`${polled()}, and then ${describeSecond(history, before, after)} returned offset ${after.offset}, although it had to be greater than ${before.offset}.`;
    findings.add(`${prefix}nonmonotonic-poll`, [before.op.event, after.op.event], explain, name);
    return;
  }
  const skipped = partition.log.get(partition.offsets[from + 1]!)![0]!;
  const explain = () =>
    phrase`${polled()}, and then ${describeSecond(history, before, after)} returned offset ${after.offset}, skipping
      ${count(to - from - 1, 'message')}. According to ${nameOf(history, skipped.op)}, offset ${skipped.offset} holds message
      ${formatValue(skipped.value)}.`;
  findings.add(`${prefix}poll-skip`, [before.op.event, skipped.op.event, after.op.event], explain, name);
}

function describeSecond(history: History, before: Message, after: Message): Words {
  return before.op === after.op
    ? `the same ${after.op.f === 'txn' ? 'transaction' : after.op.f}`
    : nameOf(history, after.op);
}

/**
 * Checks that a process's sends to a log get increasing offsets (*nonmonotonic-send*). The prefix `int-`
 * means that both sends are in one operation. Gaps are allowed.
 */
export function reportSendOrder({ history, findings }: Context, operations: readonly LogOperation[]): void {
  for (const own of groupBy(operations, ({ op }) => op.process).values()) {
    const last = new Map<string, Message>();
    for (const { op, sends } of own) {
      if (op.outcome !== 'ok') continue;
      for (const message of sends) {
        if (message.offset === undefined) continue;
        const before = last.get(message.partition);
        last.set(message.partition, message);
        if (before === undefined || before.offset! < message.offset) continue;
        const prefix = before.op === op ? 'int-' : '';
        const explain = () =>
          phrase`${nameOf(history, before.op)} put message ${formatValue(before.value)} at offset ${before.offset} of log
            ${message.partition}, and then ${describeSecond(history, before, message)} put message ${formatValue(message.value)} at offset ${message.offset}.`;
        findings.add(`${prefix}nonmonotonic-send`, [before.op.event, op.event], explain, message.partition);
      }
    }
  }
}
