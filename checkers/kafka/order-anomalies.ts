import type { History } from '../../histories/history.ts';
import type { Findings } from '../findings.ts';
import { count, formatValue } from '../history/describe.ts';
import { identity } from '../history/identity.ts';
import { groupBy, type Operation } from '../history/operations.ts';
import { phrase, type Words } from '../history/phrase.ts';
import type { LogOperation, Message, Partition } from './partitions.ts';
import { nameOf, nounOf } from './wording.ts';

/** The arguments that the checks of order share. */
export interface Context {
  readonly history: History;
  readonly findings: Findings;
  readonly partitions: ReadonlyMap<string, Partition>;
}

/** The known position of a consumer in one log. */
interface Position {
  /** The last message that it has returned, unless an operation has named an offset since. */
  readonly after?: Message;
  /** The offset that an operation has named. */
  readonly from?: { readonly offset: number; readonly op: Operation };
  /** Whether an `assign` has followed, which may have returned to the log's beginning. */
  readonly mayRestart?: boolean;
}

/**
 * Checks that each of a process's polls of a log begins at the offset that it names, or else continues where the previous
 * one ended. *nonmonotonic-poll*: it goes backwards. *poll-skip*: it skips a known message. The prefix `int-` means that both
 * polls are in one operation. An `assign` keeps the positions of the logs that it keeps, or returns to their beginnings. While
 * subscribed, a rebalance can happen at any time, so only polls within one operation are compared.
 */
export function reportPollOrder(context: Context, operations: readonly LogOperation[]): void {
  for (const own of groupBy(operations, ({ op }) => op.process).values()) {
    let positions = new Map<string, Position>();
    for (const operation of own) {
      const { op, starts, membership } = operation;
      if (membership !== undefined) positions = new Map();
      if (op.f === 'assign' && op.outcome !== 'fail') positions = keptBy(op, positions);
      if (op.outcome === 'ok')
        followPolls(context, operation, op.f === 'abort' ? new Map(positions) : positions);
      // An operation without effect may still have moved the consumer to the offsets that it names.
      if (op.outcome !== 'ok' || op.f === 'abort')
        for (const [log, offset] of starts) if (!continues(positions.get(log), offset)) positions.delete(log);
    }
  }
}

function keptBy({ argument, outcome }: Operation, positions: Map<string, Position>): Map<string, Position> {
  const logs = outcome === 'ok' && Array.isArray(argument) ? argument.map(String) : [];
  const kept = [...positions].filter(([log]) => logs.includes(log));
  return new Map(kept.map(([log, position]) => [log, { ...position, mayRestart: true }]));
}

function continues(position: Position | undefined, offset: number): boolean {
  return position?.after?.offset === offset - 1 && !position.mayRestart;
}

function followPolls(
  context: Context,
  { op, polls, starts }: LogOperation,
  positions: Map<string, Position>,
): void {
  for (const [log, offset] of starts)
    if (!continues(positions.get(log), offset)) positions.set(log, { from: { offset, op } });
  for (const message of polls.flat()) {
    const { after, from, mayRestart } = positions.get(message.partition) ?? {};
    positions.set(message.partition, { after: message });
    if (mayRestart && context.partitions.get(message.partition)!.offsets[0] === message.offset) continue;
    if (after !== undefined) comparePolls(context, after, message);
    else if (from !== undefined) compareWithStart(context, from, message);
  }
}

/** Checks the first message after a named offset. A skipped message that no poll ever returns again is a *lost-write*. */
function compareWithStart(
  { history, findings, partitions }: Context,
  from: NonNullable<Position['from']>,
  first: Message,
): void {
  const { name, offsets, rank, log, polled, lastPolled } = partitions.get(first.partition)!;
  const began = () =>
    phrase`${nameOf(history, from.op)} asked for log ${name} from offset ${from.offset}, and
      ${from.op === first.op ? 'it' : nameOf(history, first.op)} returned offset ${first.offset} first.`;
  if (first.offset! < from.offset) {
    findings.add('nonmonotonic-poll', [from.op.event, first.op.event], began, name);
    return;
  }
  const previous = offsets[rank.get(first.offset!)! - 1];
  if (previous === undefined || previous < from.offset) return;
  const skipped = log.get(previous)![0]!;
  const id = identity(skipped.value);
  // A message that was never polled has been reported already.
  if (!polled.has(id)) return;
  const isLost = lastPolled.get(id)!.op.begin < first.op.end;
  const explain = () =>
    phrase`${began()} According to ${nameOf(history, skipped.op)}, offset ${skipped.offset} holds message
      ${formatValue(skipped.value)}${isLost ? ', which no later poll returned' : ''}.`;
  findings.add(isLost ? 'lost-write' : 'poll-skip', [skipped.op.event, first.op.event], explain, name);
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
  return before.op === after.op ? `the same ${nounOf(after.op)}` : nameOf(history, after.op);
}

/**
 * Checks that a process's sends to a log get increasing offsets (*nonmonotonic-send*). The prefix `int-`
 * means that both sends are in one operation. Gaps are allowed.
 */
export function reportSendOrder(
  { history, findings, partitions }: Context,
  operations: readonly LogOperation[],
): void {
  /** A send without an acknowledged offset has that of its poll, if no other send has its value. */
  const located = (message: Message): Message => {
    if (message.offset !== undefined) return message;
    const { sends, polled } = partitions.get(message.partition)!;
    const id = identity(message.value);
    return sends.get(id)!.length === 1 ? { ...message, offset: polled.get(id)?.offset } : message;
  };
  for (const own of groupBy(operations, ({ op }) => op.process).values()) {
    const acknowledged = new Map<string, Message>();
    for (const { op, sends } of own) {
      if (op.outcome === 'fail' || op.f === 'abort') continue;
      // An indeterminate operation may take effect late, so only the order within it is known.
      const last = op.outcome === 'ok' ? acknowledged : new Map<string, Message>();
      for (const message of op.f === 'txn' && op.outcome !== 'ok' ? sends.map(located) : sends) {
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
