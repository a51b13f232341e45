import { type Checker, DEFAULT_BUDGET, type Verdict } from '../../../../checkers/checker.ts';
import { runChecker } from '../../../../checkers/compose.ts';
import { MAY_HAVE_DIVERGED } from '../../../../checkers/sets/set-full.ts';
import type { History } from '../../../../histories/history.ts';
import { claimsConvergence, guaranteesFor } from '../../../../workloads/guarantees/checkers-for.ts';
import type { SystemTest } from '../../../core/spec/resolve.ts';
import { claimsLinearizability } from '../../../core/world/claims-linearizability.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import { isSimulated } from '../../../core/world/world.ts';
import { mayBeLag } from '../../judging/late-replicas.ts';
import { isPath } from '../../user-files/user-module.ts';

/** The liveness properties that require updates to reach every replica. */
const PROPERTIES: readonly string[] = ['convergence', 'delivery'];

/** The checkers that require it whatever the system declares. */
const CHECKERS: readonly string[] = ['convergence', 'pn-counter', 'strong-eventual', 'set-full'];

/** Returns how long replicas may take to converge, from the first final read. Undefined if they must have converged by then. */
export function convergenceBound(
  { spec, system, workload, workloadOptions, liveness }: SystemTest,
  defaultBound: (waited: Nanos) => Nanos,
): ((waited: Nanos) => Nanos) | undefined {
  const guarantees = guaranteesFor(workload.like ?? workload.name, workloadOptions.guarantees);
  if (claimsLinearizability(guarantees)) return undefined;
  // Even a single queue can hold elements back, as with a delay or a visibility timeout.
  const mayHoldBack = workload.name === 'queue';
  if (spec.nodes === 1 && !mayHoldBack && !claimsConvergence(workloadOptions)) return undefined;
  // Maelstrom's workloads define their own deadline, which is the settle time.
  if (system.name === 'maelstrom') return undefined;
  const checked = isPath(workload.name) ? PROPERTIES : (workload.checks ?? ['convergence']);
  const declared = liveness.find(
    ({ property, isUnbounded }) =>
      !isUnbounded && PROPERTIES.includes(property) && checked.includes(property),
  );
  if (declared === undefined) return defaultBound;
  // In virtual time, the checkers ignore reads before a declared bound. In real time, they judge every final read.
  return isSimulated(spec.world) || declared.within <= spec.settle
    ? undefined
    : () => declared.within - spec.settle;
}

/** Returns a test for whether a history has a violation that later reads may refute. Undefined if no checker requires convergence. */
export function divergenceTest(test: SystemTest): ((history: History) => boolean) | undefined {
  const checkers = convergenceCheckers(test);
  if (checkers.length === 0) return undefined;
  return (history) =>
    checkers.some((checker) => mayShowLag(runChecker(checker, history, { budget: DEFAULT_BUDGET })));
}

/** The checkers of a test that require updates to reach every replica. */
export function convergenceCheckers(test: SystemTest): Checker[] {
  const { workload, workloadOptions } = test;
  // A user's checker need not say what it checks.
  const usesOwnCheckers =
    isPath(workload.name) &&
    (claimsConvergence(workloadOptions) ||
      test.liveness.some(({ property }) => PROPERTIES.includes(property)));
  return [...workload.checkers(workloadOptions), ...test.checkers].filter(
    ({ name, guarantees = workload.checks }) =>
      usesOwnCheckers ||
      CHECKERS.includes(name) ||
      guarantees?.some((guarantee) => PROPERTIES.includes(guarantee)),
  );
}

function mayShowLag({ valid, anomalies, vacuous }: Verdict): boolean {
  if (anomalies.length === 0) return valid === false || vacuous.includes(MAY_HAVE_DIVERGED);
  return anomalies.some(mayBeLag);
}
