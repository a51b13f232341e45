import type { History } from '../../histories/history.ts';
import { INVOKE, OK } from '../../histories/op.ts';
import { MAX_OUTAGE } from '../any-run/final-state.ts';
import { OutageExcuses } from '../any-run/outage-excuses.ts';
import type { Findings } from '../findings.ts';
import { describeOp, formatTime, formatValue } from '../history/describe.ts';
import { healingOf } from '../history/final-reads.ts';
import { identity } from '../history/identity.ts';
import { phrase } from '../history/phrase.ts';
import { type Partition, pollBeyond } from './partitions.ts';
import { nameOf } from './wording.ts';

/** A successful poll that returned no message. `offsets` says where it began in each log. */
interface EmptyPoll {
  readonly invocation: number;
  readonly offsets: Readonly<Record<string, number>>;
}

/**
 * *lost-write* at the end of a log, where no later message shows the gap: a poll that asked for the offset of a message
 * returned nothing, `MAX_OUTAGE` after the message was last seen and after the last fault.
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
  for (const partition of partitions) {
    const { name, log, polled, lastPolled } = partition;
    for (const known of [...log.values()].flat()) {
      const id = identity(known.value);
      // A message that was never polled, although a consumer read past it, has been reported already.
      if (!polled.has(id) && pollBeyond(partition, known.offset!)) continue;
      const knownAt = history.time[(lastPolled.get(id) ?? known).op.event]!;
      const poll = polls.findLast(
        ({ invocation, offsets }) =>
          offsets[name]! <= known.offset! && history.time[invocation]! >= knownAt + MAX_OUTAGE,
      );
      if (poll === undefined) continue;
      const end = history.pair[poll.invocation]!;
      const explain = () =>
        phrase`According to ${nameOf(history, known.op)}, offset ${known.offset} of log ${name} holds message ${formatValue(known.value)}. But
        ${describeOp(history, end)} returned nothing, ${formatTime(history.time[end]! - healedAt)} after the last fault had ended.`;
      findings.add('lost-write', [known.op.event, end], explain, name);
    }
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
