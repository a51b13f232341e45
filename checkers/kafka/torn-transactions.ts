import { formatValue } from '../history/describe.ts';
import { identity } from '../history/identity.ts';
import { phrase } from '../history/phrase.ts';
import type { Context } from './order-anomalies.ts';
import { type LogOperation, type Message, type Partition, pollBeyond } from './partitions.ts';
import { nameOf } from './wording.ts';

/**
 * *lost-write* in a transaction whose messages have no acknowledged offsets. A poll of one of its messages proves that it has
 * committed, so its other messages must be in their logs too. Returns the number of such messages of indeterminate transactions
 * that nobody has polled.
 */
export function reportTornTransactions(
  { history, findings, partitions }: Context,
  operations: readonly LogOperation[],
): number {
  const pollOf = ({ partition, value }: Message) => partitions.get(partition)!.polled.get(identity(value));
  const isUnique = ({ partition, value }: Message) =>
    partitions.get(partition)!.sends.get(identity(value))!.length === 1;
  let unseen = 0;
  for (const { op, sends } of operations) {
    if (op.f !== 'txn' || op.outcome === 'fail') continue;
    const polls = sends.map((message) => (isUnique(message) ? pollOf(message) : undefined));
    const [proof] = polls.flatMap((poll) => poll ?? []).sort((a, b) => a.op.end - b.op.end);
    if (proof === undefined) continue;
    /** For each log, the offset of the transaction's next message that has a known offset. */
    const nextOffsets = new Map<string, number>();
    for (const [i, lost] of [...sends.entries()].reverse()) {
      const offset = polls[i]?.offset ?? lost.offset;
      if (offset !== undefined) nextOffsets.set(lost.partition, offset);
      // `reportLostWrites` covers acknowledged offsets.
      if (pollOf(lost) !== undefined || (op.outcome === 'ok' && offset !== undefined)) continue;
      if (op.outcome !== 'ok') unseen++;
      const partition = partitions.get(lost.partition)!;
      const highest = pollBeyond(partition, lost.offset ?? 0);
      if (!highest || !isPassedOver(lost, nextOffsets.get(lost.partition), proof, highest, partition))
        continue;
      const { name } = partition;
      const explain = () =>
        phrase`${nameOf(history, op)} has committed, because ${nameOf(history, proof.op)} received its message ${formatValue(proof.value)}
          from log ${proof.partition}. But no consumer ever received its message ${formatValue(lost.value)} from log ${name}, although
          ${nameOf(history, highest.op)} reached the later offset ${highest.offset}.`;
      findings.add('lost-write', [op.event, proof.op.event, highest.op.event], explain, name);
    }
  }
  return unseen;
}

/**
 * Without an offset, a message still precedes the later messages of its transaction in the same log, and every send that began after
 * its transaction was visible.
 */
function isPassedOver(
  { offset }: Message,
  nextOffset: number | undefined,
  proof: Message,
  highest: Message,
  { sends }: Partition,
): boolean {
  if (offset !== undefined) return true;
  if (nextOffset !== undefined && nextOffset <= highest.offset!) return true;
  return sends.get(identity(highest.value))?.every(({ op }) => op.begin > proof.op.end) ?? false;
}
