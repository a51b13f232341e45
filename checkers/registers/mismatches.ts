import type { History } from '../../histories/history.ts';
import { firstIndex } from '../../src/core/binary-search.ts';
import type { Findings } from '../findings.ts';
import { describeOp } from '../history/describe.ts';
import { identity } from '../history/identity.ts';
import type { Operation } from '../history/operations.ts';
import { observed, written } from '../history/overwritten.ts';
import { phrase } from '../history/phrase.ts';
import { isMismatch } from '../linearizable/register/encode.ts';

/** Whether an operation is a `cas` whose error says that it found another value than it expected. */
export function isMismatchedCas(history: History, op: Operation): boolean {
  return (
    op.f === 'cas' && op.outcome === 'fail' && isMismatch(history.error(op.end)) && observed(op) !== undefined
  );
}

/**
 * Returns a function that finds the latest completion among the updates that could explain a mismatch: they write another value,
 * and began in time. The initial value counts as event -1. `updates` belong to one register, and are in invocation order.
 */
export function latestOtherValue(
  updates: readonly Operation[],
  initial: unknown,
): (cas: Operation) => number | undefined {
  // For each prefix of the updates: the value that completed last, and the last completion of any other value.
  const prefixes: { value: unknown; end: number; otherEnd?: number | undefined }[] = [
    { value: identity(initial), end: -1 },
  ];
  for (const update of updates) {
    const [last, value, { end }] = [prefixes.at(-1)!, identity(written(update)), update];
    if (value === last.value) prefixes.push({ ...last, end: Math.max(end, last.end) });
    else if (end > last.end) prefixes.push({ value, end, otherEnd: last.end });
    else prefixes.push({ ...last, otherEnd: Math.max(end, last.otherEnd ?? -1) });
  }
  return (cas) => {
    const { value, end, otherEnd } =
      prefixes[firstIndex(0, updates.length, (i) => updates[i]!.begin > cas.end)]!;
    return value === identity(observed(cas)) ? otherEnd : end;
  };
}

/** Reports a mismatch that no value explains. `overwritten` says when the other values were overwritten, if the model cares. */
export function reportFalseMismatch(
  history: History,
  findings: Findings,
  cas: Operation,
  source?: Operation,
  overwritten?: string,
): void {
  const why =
    overwritten === undefined
      ? 'no other value had been written'
      : `every other value was either not yet written, or overwritten ${overwritten}`;
  findings.add(
    'false-mismatch',
    [...(source ? [source.event] : []), cas.event],
    () => phrase`${describeOp(history, cas.event)} reported a mismatch, but ${why}.`,
    cas.key,
    () => ({ guarantee: 'A compare-and-set must succeed if it finds the expected value.' }),
  );
}
