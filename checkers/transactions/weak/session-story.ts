import type { SessionGuarantee } from '../../causal/guarantee-violations.ts';
import { listed, type Phrase, phrase, type Words } from '../../history/phrase.ts';
import type { Story } from '../cycles/cycle-story.ts';
import { storyOf } from '../cycles/cycle-story.ts';
import { events, READ, type Transactions } from '../input/micro-operations.ts';
import { keyOf, keyText, readText, txnName, valueText } from '../wording.ts';
import type { SessionViolation } from './session-violation.ts';

const LEADS: Readonly<Record<SessionGuarantee, string>> = {
  'read-your-writes': 'A session did not read its own writes',
  'monotonic-reads': 'A session read backwards in time',
  'monotonic-writes': "A session's writes seen in the wrong order",
  'writes-follow-reads': 'A write seen without what it followed',
};

const WHY: Readonly<Record<SessionGuarantee, string>> = {
  'read-your-writes': 'its own process had written that before',
  'monotonic-reads': 'its process had seen that, or something newer, before',
  'monotonic-writes': 'its process had seen what the same process wrote after that',
  'writes-follow-reads': 'its process had seen what was written by a process that had read that before',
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
      ...storyOf(txns, phrase`${LEADS[guarantee]}. ${text}.`, [...members, ...others]),
      keys: all.flatMap((o) => keyOf(txns, o) ?? []),
      witnesses: events(txns, others),
    };
  };
  if ('cycle' in violation) {
    const { cycle } = violation;
    const text = phrase`${listed(cycle.map(access))}: the process of each had read or written the one before it, and of the first the last`;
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
  const text = phrase`${access(read)}, as if ${access(missed)} only later or never; but ${WHY[guarantee]}${shown}`;
  return story(text, [read, missed], because);
}

/** `wrote 1 to x`, `appended 1 to x`. */
function wrote(txns: Transactions, o: number): string {
  const verb = txns.dialect === 'list-append' ? 'appended' : 'wrote';
  return `${verb} ${valueText(txns, o)} to ${keyText(txns, o)}`;
}
