// Judges a history that ends with operations of the recovery check.
import type { Anomaly, Checker, Verdict } from '../../../checkers/checker.ts';
import { ANOMALIES } from '../../../checkers/glossary/anomalies.ts';
import { CONTINUED, type Continued } from '../../../histories/stuck-events.ts';
import { guaranteesFor } from '../../../workloads/guarantees/checkers-for.ts';
import type { SystemTest } from '../../core/spec/resolve.ts';
import { claimsLinearizability } from '../../core/world/claims-linearizability.ts';
import { backlogOf } from '../perform/liveness/backlog.ts';
import { convergenceCheckers } from '../perform/liveness/convergence-rules.ts';
import { mayBeLag } from './late-replicas.ts';

/** The name of the verdict that says whether recovery was verified. */
export const RECOVERY = 'recovery';

/** Makes a checker judge a history up to its final reads. With `test`, it then also judges the safety of the whole history. */
export function withContinuation(checker: Checker, test?: SystemTest): Checker {
  return {
    ...checker,
    check(history, options) {
      const code = history.fCode(CONTINUED);
      if (code < 0) return checker.check(history, options);
      const at = history.f.indexOf(code);
      const earlier = checker.check(
        history.select((i) => i < at),
        options,
      );
      if (earlier.valid === false || test === undefined) return earlier;
      const whole = checker.check(history, options);
      const anomalies = violationsIn(whole, test, history.value(at) as Continued);
      return anomalies.length > 0 ? { ...whole, anomalies } : earlier;
    },
  };
}

/** The anomalies of a verdict on the whole history that neither more time nor further reads could refute. */
export function violationsIn(verdict: Verdict, test: SystemTest, continued: Continued): Anomaly[] {
  if (verdict.valid !== false || verdict.property === 'liveness') return [];
  return verdict.anomalies.filter((anomaly) => isDefinite(anomaly, verdict.checker, test, continued));
}

function isDefinite(anomaly: Anomaly, name: string, test: SystemTest, { hasFinalReads }: Continued): boolean {
  if (!mayBeLag(anomaly)) return true;
  // The recovery check waits for deliveries and for convergence, and reports them itself.
  if (backlogOf(test.workload.name, true) !== undefined) return false;
  if (hasCurrentReads(test) && Object.hasOwn(ANOMALIES, anomaly.kind)) return true;
  if (convergenceCheckers(test).some((other) => other.name === name)) return false;
  return hasFinalReads || anomaly.kind === 'lost-update';
}

/** Whether every read must see the updates that were acknowledged before it began. */
export function hasCurrentReads({ workload, workloadOptions }: SystemTest): boolean {
  return claimsLinearizability(guaranteesFor(workload.like ?? workload.name, workloadOptions.guarantees));
}
