import type { History } from '../../histories/history.ts';
import type { Checker } from '../checker.ts';
import { count, describeOp } from '../history/describe.ts';
import { malformed } from '../history/malformed.ts';
import type { Operation } from '../history/operations.ts';
import { phrase } from '../history/phrase.ts';
import { requireNoOptions } from '../known-options.ts';
import { isSumOfSome } from '../structures/sums.ts';
import { includes, total } from '../structures/version-vector.ts';
import { type Case, replicatedType } from './judge.ts';
import type { Observation } from './observations.ts';
import { replicaStates } from './replica-states.ts';

/**
 * Checks a replicated counter. Operations: `increment` and `decrement` (value: the amount) and `read`. A
 * read's state must equal the sum of the updates that its replica has delivered (*wrong-sum*).
 */
export function replicatedCounter(options?: never): Checker {
  requireNoOptions('replicatedCounter', options);
  return replicatedType(
    'replicated-counter',
    'each read of a replicated counter is the sum of what its replica had delivered',
    (object) => {
      // Report only one wrong sum: the one with the fewest updates, which is the easiest to verify.
      const size = new Map(object.observations.map((observation) => [observation, total(observation.seen)]));
      const observations = object.observations.slice().sort((a, b) => size.get(a)! - size.get(b)!);
      const counterOf = replicaStates(
        object.updates,
        () => ({ sum: 0 }),
        (counter, { op }, sign) => {
          counter.sum += sign * deltaOf(object.history, op);
        },
      );
      observations.some((observation) => isWrong(object, observation, counterOf(observation).sum));
    },
  );
}

function deltaOf(history: History, { f, argument, begin }: Operation): number {
  if (typeof argument !== 'number') throw malformed(history, begin, 'a number');
  return f === 'decrement' ? -argument : argument;
}

/** Checks the sum in one observation. Reports it and returns true if it is wrong. */
function isWrong(
  { history, findings, key, updates, maybe }: Case,
  observation: Observation,
  sum: number,
): boolean {
  if (typeof observation.state !== 'number')
    throw malformed(history, observation.op.event, 'an object with a number as state');
  const { state, seen } = observation;
  if (state === sum) return false;
  const unsure = maybe(observation).map((op) => deltaOf(history, op));
  if (isSumOfSome(unsure, state - sum) !== false) return false;
  const explain = () => {
    const some =
      unsure.length === 0
        ? ''
        : ` No subset of the ${count(unsure.length, 'indeterminate update')} makes up the difference.`;
    const applied = total(seen) === 0 ? 'no updates' : `${count(total(seen), 'update')} with a sum of ${sum}`;
    return phrase`${describeOp(history, observation.op.event)} should have returned ${sum}, because its replica had applied ${applied}.${some}`;
  };
  // List the updates only if there are few enough to add up by hand.
  const delivered = updates.filter((update) => includes(seen, update));
  const few = delivered.length <= 4 ? delivered.map(({ op }) => op.event) : [];
  findings.add('wrong-sum', [...few, observation.op.event], explain, key);
  return true;
}
