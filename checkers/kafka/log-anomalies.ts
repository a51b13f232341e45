import type { History } from '../../histories/history.ts';
import type { Findings } from '../findings.ts';
import { formatValue } from '../history/describe.ts';
import { identity } from '../history/identity.ts';
import { listed, phrase } from '../history/phrase.ts';
import { type LogOperation, type Message, type Partition, pollBeyond } from './partitions.ts';
import { nameOf } from './wording.ts';

/** *inconsistent-offsets*: one offset holds two values. */
export function reportInconsistentOffsets(
  history: History,
  findings: Findings,
  { name, log }: Partition,
): void {
  for (const [offset, messages] of log) {
    const [a, b] = messages;
    if (a === undefined || b === undefined) continue;
    const explain = () =>
      phrase`Offset ${offset} of log ${name} holds message ${formatValue(a.value)} according to ${nameOf(history, a.op)},
        but message ${formatValue(b.value)} according to ${nameOf(history, b.op)}.`;
    findings.add('inconsistent-offsets', [a.op.event, b.op.event], explain, name);
  }
}

/** *duplicate*: a value appears at more offsets than it was sent. */
export function reportDuplicates(
  history: History,
  findings: Findings,
  { name, log, sends }: Partition,
): void {
  const places = new Map<unknown, Message[]>();
  for (const message of [...log.values()].flat()) {
    const id = identity(message.value);
    const same = places.get(id);
    if (same === undefined) places.set(id, [message]);
    else same.push(message);
  }
  for (const [id, messages] of places) {
    const sent = sends.get(id)?.length ?? 1;
    if (messages.length <= sent) continue;
    const shown = messages.slice(0, 3);
    const explain = () => {
      const where = shown.map(({ offset, op }) => phrase`at offset ${offset} in ${nameOf(history, op)}`);
      return phrase`Message ${formatValue(messages[0]!.value)} was sent ${sent === 1 ? 'once' : `${sent} times`} to log ${name}, but appears ${listed(where)}.`;
    };
    const senders = (sends.get(id) ?? []).slice(0, 2);
    findings.add(
      'duplicate',
      [...senders, ...shown].map(({ op }) => op.event),
      explain,
      name,
    );
  }
}

/** *lost-write*: an acknowledged message was never polled, although a later one was. */
export function reportLostWrites(history: History, findings: Findings, partition: Partition): void {
  const { name, sends, polled } = partition;
  for (const [id, messages] of sends) {
    if (polled.has(id)) continue;
    const lost = messages.find(
      ({ op, offset }) => op.outcome === 'ok' && offset !== undefined && pollBeyond(partition, offset),
    );
    if (lost === undefined) continue;
    const highest = pollBeyond(partition, lost.offset!)!;
    const explain = () =>
      phrase`${nameOf(history, lost.op)} put message ${formatValue(lost.value)} at offset ${lost.offset} of log ${name}, and was acknowledged.
      No consumer ever received that message, although ${nameOf(history, highest.op)} reached offset ${highest.offset}.`;
    findings.add('lost-write', [lost.op.event, highest.op.event], explain, name);
  }
}

/** Counts the acknowledged messages that were never polled, whether or not they are lost. */
export function countUnseen({ sends, polled }: Partition): number {
  let unseen = 0;
  for (const [id, messages] of sends) {
    if (!polled.has(id) && messages.some(({ op }) => op.outcome === 'ok')) unseen++;
  }
  return unseen;
}

/**
 * *aborted-read*: a poll returned a value whose send failed. *unexpected*: it returned a value that had not
 * been sent.
 */
export function reportWrongReads(
  history: History,
  findings: Findings,
  { name, sends, failed, polled }: Partition,
): void {
  for (const [id, message] of polled) {
    const sent = sends.get(id)?.[0];
    if (sent !== undefined && sent.op.begin < message.op.end) continue;
    const aborted = sent === undefined ? failed.get(id) : undefined;
    const sender = sent ?? aborted;
    const explain = () => {
      const observation = phrase`${nameOf(history, message.op)} received message ${formatValue(message.value)} from log ${name}, `;
      if (sender === undefined) return phrase`${observation}but no producer sent that message.`;
      const fate = aborted?.op.f === 'abort' ? 'was never committed' : 'definitely failed';
      const why = aborted === undefined ? 'began only after that' : fate;
      return phrase`${observation}but the operation that sent it, ${nameOf(history, sender.op)}, ${why}.`;
    };
    const ops = sender === undefined ? [message.op.event] : [sender.op.event, message.op.event];
    findings.add(aborted === undefined ? 'unexpected' : 'aborted-read', ops, explain, name);
  }
}

/** *precommitted-read*: a transaction polled its own uncommitted send. */
export function reportPrecommittedReads(history: History, findings: Findings, operation: LogOperation): void {
  const { op, sends, polls } = operation;
  // The same read in an aborted transaction is an aborted read.
  if (op.outcome !== 'ok' || op.f === 'abort') return;
  const isOwn = ({ partition, value }: Message): boolean =>
    sends.some((sent) => sent.partition === partition && identity(sent.value) === identity(value));
  const read = polls.flat().find(isOwn);
  if (read === undefined) return;
  const explain = () =>
    phrase`${nameOf(history, op)} sent message ${formatValue(read.value)} to log ${read.partition}, and received it in a poll before the
      transaction had committed.`;
  findings.add('precommitted-read', [op.event], explain, read.partition);
}
