import type { History } from '../../histories/history.ts';
import { formatValue } from './describe.ts';
import { identity } from './identity.ts';
import { malformed } from './malformed.ts';
import { groupBy } from './operations.ts';

type Step = readonly unknown[];

/**
 * Throws `MalformedValue` unless a transaction's successful completion repeats the micro-operations of its invocation. Checkers
 * read only the completion, so a dropped or altered step would hide its effects. A client may add reads, fill in values that
 * were null, and reorder the steps of different keys. An invocation without steps allows any completion.
 */
export function requireInvokedSteps(history: History, completion: number): void {
  const invocation = history.pair[completion]!;
  if (invocation < 0) return;
  const invoked = history.value(invocation);
  const completed = history.value(completion);
  if (!Array.isArray(invoked) || !Array.isArray(completed)) return;
  if (!isIdentical(invoked, completed) && !isEquivalent(invoked, completed))
    throw malformed(
      history,
      completion,
      `the steps of the invocation, ${formatValue(invoked)}, with the values that were read`,
    );
}

function isEquivalent(invoked: readonly Step[], completed: readonly Step[]): boolean {
  if (invoked.length === 0 || ![...invoked, ...completed].every(Array.isArray)) return true;
  const remaining = groupBy<Step, string>(invoked.toReversed(), ([, key]) => textOf(key));
  const hasOtherWrite = completed.some((step: Step) => {
    const steps = remaining.get(textOf(step[1])) ?? [];
    if (steps.length === 0 || !completes(steps.at(-1)!, step)) return !isRead(step[0]);
    steps.pop();
    return false;
  });
  return !hasOtherWrite && [...remaining.values()].every(({ length }) => length === 0);
}

/** The usual case, which needs no allocation. */
function isIdentical(invoked: readonly (Step | null)[], completed: readonly (Step | null)[]): boolean {
  if (invoked.length !== completed.length) return false;
  for (let i = 0; i < invoked.length; i++) {
    const a = invoked[i];
    const b = completed[i];
    if (a === b) continue;
    if (!a || !b || a[0] !== b[0] || a[1] !== b[1] || (a[2] !== null && a[2] !== b[2])) return false;
  }
  return true;
}

function completes([f, , value]: Step, step: Step): boolean {
  return f === step[0] && (isRead(f) || value == null || textOf(value) === textOf(step[2]));
}

function isRead(f: unknown): boolean {
  return f === 'r' || f === 'read' || f === 'scan' || f === 'select';
}

/** A database may return a number as text. */
function textOf(value: unknown): string {
  return String(identity(value));
}
