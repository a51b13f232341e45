import { NO_FUTURE_READS } from '../../glossary/guarantees.ts';
import { narrateOp } from '../../history/describe.ts';
import { listed, type Phrase, phrase, type Words } from '../../history/phrase.ts';
import type { ExplainedCounterexample } from '../cycles/explain-cycle.ts';
import { counterexampleOf, processOf } from '../cycles/explain-cycle.ts';
import { eventOf, events, READ, type Transactions } from '../input/micro-operations.ts';
import { keyOf, keyText, readText, txnName, valueText, writeName, wroteText } from '../wording.ts';
import type { SessionViolation } from './session-violation.ts';

/** Explains a violation: what a session read, what it should have seen, and why. */
export function explainSessionViolation(
  txns: Transactions,
  violation: SessionViolation,
): ExplainedCounterexample {
  const action = (o: number): string => (txns.opKind[o] === READ ? readText(txns, o) : wroteText(txns, o));
  const access = (o: number): Phrase =>
    phrase`${txnName(txns, txns.opTxn[o]!)} (process ${processOf(txns, txns.opTxn[o]!)}) ${action(o)}`;
  const story = (
    text: Words,
    core: readonly number[],
    because: readonly number[] = [],
  ): ExplainedCounterexample => {
    const all = [...core, ...because];
    const members = core.map((o) => txns.opTxn[o]!);
    const others = because.map((o) => txns.opTxn[o]!).filter((t) => !members.includes(t));
    return {
      ...counterexampleOf(txns, text, [...members, ...others]),
      keys: all.flatMap((o) => keyOf(txns, o) ?? []),
      witnesses: events(txns, others),
    };
  };
  if ('cycle' in violation) {
    const { cycle } = violation;
    if (cycle.length === 1) {
      const text = phrase`${access(cycle[0]!)}, but the same process had already read that value.`;
      return { ...story(text, cycle), guarantee: NO_FUTURE_READS };
    }
    const text = phrase`${listed(cycle.map(access))}. Each write must follow the previous one in this list, which its process had
      already read or made. The first must likewise follow the last, so no valid order exists.`;
    return story(text, cycle);
  }
  const { read } = violation;
  if ('future' in violation) {
    const { future } = violation;
    const text = phrase`${access(read)}, and only afterwards ${access(future)}.`;
    return { ...story(text, [read, future]), guarantee: NO_FUTURE_READS };
  }
  const { missed, because } = violation;
  const shown = new Set([read, missed, ...because].map((o) => txns.opTxn[o]!));
  const text = violation.explain({
    // A transaction outside the counterexample is not in the report's table, so its name would mean nothing.
    did: (o) =>
      shown.has(txns.opTxn[o]!)
        ? access(o)
        : narrateOp(txns.history, eventOf(txns, txns.opTxn[o]!), action(o)),
    name: (o) =>
      shown.has(txns.opTxn[o]!)
        ? writeName(txns, o)
        : `the write of ${valueText(txns, o)} to ${keyText(txns, o)}`,
    value: (o) => valueText(txns, o),
    process: (o) => processOf(txns, txns.opTxn[o]!),
  });
  return story(text, [read, missed], because);
}
