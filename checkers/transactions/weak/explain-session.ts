import { NO_FUTURE_READS } from '../../glossary/guarantees.ts';
import { joined, listed, type Phrase, phrase, type Words } from '../../history/phrase.ts';
import type { ExplainedCounterexample } from '../cycles/explain-cycle.ts';
import { counterexampleOf, processOf } from '../cycles/explain-cycle.ts';
import { eventOf, events, READ, type Transactions } from '../input/micro-operations.ts';
import { keyOf, keyText, readText, txnName, valueText } from '../wording.ts';
import type { SessionViolation } from './session-violation.ts';

/** Explains a violation: what a session read, what it should have seen, and why. */
export function explainSessionViolation(
  txns: Transactions,
  violation: SessionViolation,
): ExplainedCounterexample {
  const access = (o: number): Phrase => {
    const name = phrase`${txnName(txns, txns.opTxn[o]!)} (process ${processOf(txns, txns.opTxn[o]!)})`;
    return txns.opKind[o] === READ ? phrase`${name} ${readText(txns, o)}` : phrase`${name} ${wrote(txns, o)}`;
  };
  const story = (
    text: Words,
    core: readonly number[],
    because: readonly number[] = [],
  ): ExplainedCounterexample => {
    const all = [...core, ...because];
    const members = core.map((o) => txns.opTxn[o]!);
    const others = because.map((o) => txns.opTxn[o]!).filter((t) => !members.includes(t));
    return {
      ...counterexampleOf(txns, phrase`${text}.`, [...members, ...others]),
      keys: all.flatMap((o) => keyOf(txns, o) ?? []),
      witnesses: events(txns, others),
    };
  };
  if ('cycle' in violation) {
    const { cycle } = violation;
    if (cycle.length === 1) {
      const text = phrase`${access(cycle[0]!)}, but its process had read that value earlier`;
      return { ...story(text, cycle), guarantee: NO_FUTURE_READS };
    }
    const text = phrase`${listed(cycle.map(access))}. Each write must follow the previous one in this list, which its process had
      already read or made. The first must likewise follow the last, so no valid order exists`;
    return story(text, cycle);
  }
  const { read } = violation;
  if ('future' in violation) {
    const { future } = violation;
    const text = phrase`${access(read)}, and only afterwards ${access(future)}`;
    return { ...story(text, [read, future]), guarantee: NO_FUTURE_READS };
  }
  const { missed, because } = violation;
  const steps = [
    missed,
    ...because.toSorted((a, b) => eventOf(txns, txns.opTxn[a]!) - eventOf(txns, txns.opTxn[b]!) || a - b),
  ].map(access);
  const isPresent = txns.lists[read]?.some((element) => txns.values.id(element) === txns.opValue[missed]);
  const writer = txnName(txns, txns.opTxn[missed]!);
  const text = phrase`${joined(steps, '. ')}. So process ${processOf(txns, txns.opTxn[read]!)} must see ${writer}'s write. But
    ${access(read)}, which ${isPresent ? 'has that write out of order' : 'misses that write'}`;
  return story(text, [read, missed], because);
}

/** `wrote 1 to x`, `appended 1 to x`. */
function wrote(txns: Transactions, o: number): string {
  const verb = txns.dialect === 'list-append' ? 'appended' : 'wrote';
  return `${verb} ${valueText(txns, o)} to ${keyText(txns, o)}`;
}
