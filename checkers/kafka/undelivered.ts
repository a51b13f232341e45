import type { History } from '../../histories/history.ts';
import { INVOKE, OK } from '../../histories/op.ts';
import { MAX_OUTAGE } from '../any-run/final-state.ts';
import { OutageExcuses } from '../any-run/outage-excuses.ts';
import type { Findings } from '../findings.ts';
import { describeOp, formatTime, formatValue } from '../history/describe.ts';
import { healingOf } from '../history/final-reads.ts';
import { phrase } from '../history/phrase.ts';
import type { Partition } from './partitions.ts';

/** A successful poll that returned no message. `offsets` says where it began in each log. */
interface EmptyPoll {
  readonly invocation: number;
  readonly offsets: Readonly<Record<string, number>>;
}

/**
 * *never-delivered*: an acknowledged message at the end of a log was never polled, and a poll that asked for its offset
 * still returned nothing `MAX_OUTAGE` after the send and after the last fault.
 */
export function reportUndelivered(
  history: History,
  findings: Findings,
  partitions: Iterable<Partition>,
): void {
  const { time: healedAt, faulty } = healingOf(history);
  if (healedAt === undefined || faulty) return;
  const { reason, clockSkew } = new OutageExcuses().read(history);
  const polls = emptyPollsAfter(history, healedAt + MAX_OUTAGE + clockSkew);
  if (polls.length === 0 || reason !== undefined) return;
  for (const { name, sends, polled, perhapsPolled, highest } of partitions)
    for (const [id, messages] of sends) {
      const sent = messages.find(({ op }) => op.outcome === 'ok');
      // A message below the highest polled offset is a lost write.
      if (sent?.offset === undefined || sent.offset < (highest?.offset ?? 0)) continue;
      if (polled.has(id) || perhapsPolled.has(id)) continue;
      const sentAt = history.time[sent.op.event]!;
      const poll = polls.findLast(
        ({ invocation, offsets }) =>
          offsets[name]! <= sent.offset! && history.time[invocation]! >= sentAt + MAX_OUTAGE,
      );
      if (poll === undefined) continue;
      const end = history.pair[poll.invocation]!;
      const explain = () =>
        phrase`${describeOp(history, sent.op.event)} was acknowledged, but message ${formatValue(sent.value)} was never delivered:
        ${describeOp(history, end)} returned nothing ${formatTime(history.time[end]! - healedAt)} after the last fault had ended.`;
      findings.add('never-delivered', [sent.op.event, end], explain, name);
    }
}

function emptyPollsAfter(history: History, time: number): EmptyPoll[] {
  const polls: EmptyPoll[] = [];
  for (let i = history.length - 1; i >= 0 && history.time[i]! >= time; i--) {
    const end = history.pair[i]!;
    if (history.type[i] !== INVOKE || history.fName(i) !== 'poll' || history.type[end] !== OK) continue;
    const [offsets, result] = [argumentOf(history.value(i)), argumentOf(history.value(end))];
    const isEmpty = Object.values(result ?? {}).every((list) => Array.isArray(list) && list.length === 0);
    if (offsets !== undefined && result !== undefined && isEmpty)
      polls.unshift({ invocation: i, offsets: offsets as EmptyPoll['offsets'] });
  }
  return polls;
}

/** Returns the object in `[["poll", { ... }]]`. */
function argumentOf(value: unknown): object | undefined {
  const argument: unknown = Array.isArray(value) && value.length === 1 ? value[0]?.[1] : undefined;
  return typeof argument === 'object' && argument !== null ? argument : undefined;
}
