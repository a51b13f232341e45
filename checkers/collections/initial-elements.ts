import { History } from '../../histories/history.ts';
import { type Key, OK } from '../../histories/op.ts';
import type { Checker } from '../checker.ts';
import { Findings } from '../findings.ts';
import { describeOp, formatValue, keySuffix } from '../history/describe.ts';
import { identity } from '../history/identity.ts';
import { MalformedOp } from '../history/malformed.ts';
import { phrase } from '../history/phrase.ts';
import { type InitialValues, initialValue } from '../transactions/input/initial-values.ts';

/** Adapts a checker of sets or lists to initial elements. Every read must contain them, and the checker sees the reads without them. */
export function withInitialElements({ online: _, ...checker }: Checker, initial: InitialValues): Checker {
  return {
    ...checker,
    check(history, options) {
      const findings = new Findings(history);
      const strip = stripperOf(history, initial, findings);
      const values = history.columns.values.map((value, i) => {
        const f = history.fName(i);
        if (f !== 'txn' || !Array.isArray(value)) return strip(i, f, history.key(i), value);
        return value.map((step) =>
          Array.isArray(step) ? [step[0], step[1], strip(i, step[0], step[1], step[2])] : step,
        );
      });
      const verdict = checker.check(new History({ ...history.columns, values }), options);
      if (verdict.valid === false)
        return {
          ...verdict,
          anomalies: [...findings.anomalies(), ...verdict.anomalies],
          notes: [...(verdict.notes ?? []), 'messages omit the initial elements'],
        };
      return findings.any
        ? findings.verdict(verdict.checker, { counts: verdict.counts, vacuous: [] })
        : verdict;
    },
  };
}

/** Returns a function that removes the initial elements from the result of a read, and reports those that it lacks. */
function stripperOf(history: History, initial: InitialValues, findings: Findings) {
  return (event: number, f: unknown, key: Key | undefined, value: unknown): unknown => {
    const elements = initialValue(initial, key) ?? [];
    if (!Array.isArray(elements))
      throw new MalformedOp(
        `the initial value of a set or a list must be an array, not ${formatValue(elements)}`,
      );
    const unseen = new Map(elements.map((element) => [identity(element), element]));
    if ((f === 'add' || f === 'append' || f === 'remove') && unseen.has(identity(value)))
      throw new MalformedOp(
        `event ${history.number(event)} changes the initial element ${formatValue(value)}, which this checker does not support`,
      );
    const result = value ?? [];
    if ((f !== 'read' && f !== 'r') || history.type[event] !== OK || !Array.isArray(result)) return value;
    // A list must start with its initial elements.
    const isInPlace = (element: unknown, i: number) =>
      f === 'read' || identity(element) === identity(elements[i]);
    const rest = result.filter((element, i) => !(isInPlace(element, i) && unseen.delete(identity(element))));
    if (unseen.size > 0)
      findings.add(
        'lost',
        [event],
        () =>
          phrase`${describeOp(history, event)} ${f === 'r' ? 'does not start with' : 'lacks'} the initial elements ${formatValue(f === 'r' ? elements : [...unseen.values()])}${keySuffix(key)}.`,
        key,
      );
    return rest;
  };
}
