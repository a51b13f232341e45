import type { Checker } from '../../checkers/checker.ts';
import { Replicas } from '../../checkers/history/replicas.ts';
import { convergence } from '../../checkers/replicated/convergence.ts';
import { setFull } from '../../checkers/sets/set-full.ts';
import { claimsLinearizability } from '../../src/core/world/claims-linearizability.ts';
import type { Guarantee } from '../../src/core/world/system.ts';

/** Whatever a system guarantees, it must not lose elements of a set. Returns the checkers that the `used` cells lack for that. */
export function keptElements(used: readonly Guarantee[]): Checker[] {
  if (claimsLinearizability(used) || used.join() === 'eventual') return [];
  return [used.includes('eventual') ? onceConverged(setFull()) : setFull()];
}

/** Under eventual consistency, an element may be missing until the replicas converge, and may be lost together with its replica. */
function onceConverged(checker: Checker): Checker {
  const name = 'kept-elements';
  return {
    ...checker,
    name,
    check(history, options) {
      const { valid, counts } = convergence().check(history, options);
      return valid === true && counts.finalReads! > 0 && !new Replicas(history).hasLosses
        ? { ...checker.check(history, options), checker: name, vacuous: [] }
        : { checker: name, valid: true, anomalies: [], counts: {}, vacuous: [] };
    },
  };
}
