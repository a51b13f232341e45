import type { SessionGuarantee } from '../../causal/guarantee-violations.ts';
import { listed, type Phrase, phrase, type Words } from '../../history/phrase.ts';
import type { Story } from '../cycles/cycle-story.ts';
import { storyOf } from '../cycles/cycle-story.ts';
import { events, READ, type Transactions } from '../input/micro-operations.ts';
import { keyOf, keyText, readText, txnName, valueText } from '../wording.ts';
import type { SessionViolation } from './session-violation.ts';

const WHY: Readonly<Record<SessionGuarantee, string>> = {
  'read-your-writes': 'the reading process had made that write itself',
  'monotonic-reads': 'the reading process had already seen that write or a newer one',
  'monotonic-writes': 'the reading process had seen a later write by the same writer',
  'writes-follow-reads':
    'the reading process had seen a later write by a process that had read the missed write',
};

/** Explains a violation: what a session read, what it should have seen, and why. */
export function explainSessionViolation(
  txns: Transactions,
  guarantee: SessionGuarantee,
  violation: SessionViolation,
): Story {
  const access = (o: number): Phrase => {
    const name = txnName(txns, txns.opTxn[o]!);
    return txns.opKind[o] === READ ? phrase`${name} ${readText(txns, o)}` : phrase`${name} ${wrote(txns, o)}`;
  };
  const story = (text: Words, core: readonly number[], because: readonly number[] = []): Story => {
    const all = [...core, ...because];
    const members = core.map((o) => txns.opTxn[o]!);
    const others = because.map((o) => txns.opTxn[o]!).filter((t) => !members.includes(t));
    return {
      ...storyOf(txns, phrase`${text}.`, [...members, ...others]),
      keys: all.flatMap((o) => keyOf(txns, o) ?? []),
      witnesses: events(txns, others),
    };
  };
  if ('cycle' in violation) {
    const { cycle } = violation;
    const text = phrase`${listed(cycle.map(access))}. Each of these writes must follow the previous one, which its process had already read or made.
      The first must likewise follow the last, so no valid order exists`;
    return story(text, cycle);
  }
  const { read } = violation;
  if ('future' in violation) {
    const { future } = violation;
    return story(phrase`${access(read)}, which its own process wrote only later: ${access(future)}`, [
      read,
      future,
    ]);
  }
  const { missed, because } = violation;
  const shown = because.length === 0 ? '' : phrase`: ${listed(because.map(access))}`;
  const text = phrase`${access(missed)}. ${access(read)}, which misses that write or has it out of order. But ${WHY[guarantee]}${shown}`;
  return story(text, [read, missed], because);
}

/** `wrote 1 to x`, `appended 1 to x`. */
function wrote(txns: Transactions, o: number): string {
  const verb = txns.dialect === 'list-append' ? 'appended' : 'wrote';
  return `${verb} ${valueText(txns, o)} to ${keyText(txns, o)}`;
}
