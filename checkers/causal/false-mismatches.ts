import { FAIL, INVOKE } from '../../histories/op.ts';
import { firstIndex } from '../../src/core/binary-search.ts';
import type { Budget } from '../checker.ts';
import type { Findings } from '../findings.ts';
import { describeOp, isUntimed } from '../history/describe.ts';
import { identity } from '../history/identity.ts';
import { byKey, operationsOf } from '../history/operations.ts';
import { observed, written } from '../history/overwritten.ts';
import { phrase } from '../history/phrase.ts';
import { isMismatch } from '../linearizable/register/encode.ts';
import { initialValue } from '../transactions/input/initial-values.ts';
import { causallyHidden } from './null-reads.ts';
import { INITIAL, type Sessions } from './sessions.ts';

/** Reports each key's first `cas` that failed with a mismatch, although every other value was overwritten in its causal past. */
export function reportFalseMismatches(sessions: Sessions, findings: Findings, budget: Budget): void {
  const { history, options } = sessions;
  if (![...history.columns.errors.values()].some(isMismatch)) return;
  const hiddenFrom = causallyHidden(sessions, budget);
  // For a successful cas, this is its write.
  const opAt = new Map([...sessions.event].map((event, op) => [event, op]));
  const previous = predecessorsOfFailures(sessions, opAt);
  for (const [key, ops] of byKey(operationsOf(history))) {
    const updates = ops.filter(({ f, outcome }) => f !== 'read' && outcome !== 'fail');
    const wrong = ops.find((cas) => {
      if (cas.f !== 'cas' || cas.outcome !== 'fail' || !isMismatch(history.error(cas.end))) return false;
      const before = previous.get(cas.end);
      const isHidden =
        before === undefined ? () => false : hiddenFrom(before, history.columns.key[cas.begin]! + 1);
      const explains = (value: unknown, source: number | undefined) =>
        identity(value) !== identity(observed(cas)) && (source === undefined || !isHidden(source));
      const begun = isUntimed(history)
        ? updates.length
        : firstIndex(0, updates.length, (i) => updates[i]!.begin > cas.end);
      for (let i = begun - 1; i >= 0; i--) {
        const update = updates[i]!;
        const isOwnLater = update.process === cas.process && update.begin > cas.end;
        if (!isOwnLater && explains(written(update), opAt.get(update.event))) return false;
      }
      return !explains(initialValue(options, key), INITIAL);
    });
    if (wrong === undefined) continue;
    const source = updates
      .filter((update) => identity(written(update)) === identity(observed(wrong)))
      .slice(0, 1);
    const explain = () =>
      phrase`${describeOp(history, wrong.event)} reported a mismatch, but every other value was either not yet written, or overwritten in the causal past of its process.`;
    findings.add(
      'false-mismatch',
      [...source, wrong].map(({ event }) => event),
      explain,
      key,
      () => ({ guarantee: 'A compare-and-set must succeed if it finds the expected value.' }),
    );
  }
}

/** Maps the completion of each failed operation to the previous operation of its session. */
function predecessorsOfFailures(
  { history }: Sessions,
  opAt: ReadonlyMap<number, number>,
): Map<number, number | undefined> {
  const { process, type } = history;
  const [latest, previous] = [new Map<number, number>(), new Map<number, number | undefined>()];
  for (let i = 0; i < history.length; i++) {
    if (type[i] === FAIL) previous.set(i, latest.get(process[i]!));
    // An indeterminate operation is listed by its invocation, and ends its session.
    else if (opAt.has(i) && type[i] === INVOKE) latest.delete(process[i]!);
    else if (opAt.has(i)) latest.set(process[i]!, opAt.get(i)!);
  }
  return previous;
}
