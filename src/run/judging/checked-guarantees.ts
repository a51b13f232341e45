import { hasEffectiveUpdate } from '../../../checkers/any-run/no-updates.ts';
import { blindSpot, blindSpotsIn, blindSpotVerdictFields } from '../../../checkers/blind-spot.ts';
import type { BlindSpot, Checker, Verdict } from '../../../checkers/checker.ts';
import type { History } from '../../../histories/history.ts';
import { ACROSS_NODES, appliesTo, guaranteesFor } from '../../../workloads/guarantees/checkers-for.ts';
import { hasMovedSession } from '../../../workloads/guarantees/moving-sessions.ts';
import { GUARANTEE_TABLE } from '../../../workloads/guarantees/table.ts';
import { workloads } from '../../../workloads/index.ts';
import type { SystemTest } from '../../core/spec/resolve.ts';
import { didYouMean } from '../../core/text/did-you-mean.ts';
import { LIVENESS, promisesInTime } from '../../core/world/liveness.ts';
import { own } from '../../core/world/own.ts';
import { isPath } from '../user-files/user-module.ts';

/** A goal, so it is a blind spot only if no run of a test reaches it. */
const NO_MOVES = 'no session had successful operations on two nodes';

/**
 * Records in the verdict `evidence` which declared guarantees the checkers have decided, with a blind spot for each guarantee that
 * applies to the workload but has no checker. `verdicts` has one entry per checker. A guarantee that a verdict of the
 * ledger leaves open is not checked.
 */
export function withCheckedGuarantees(
  { spec, system, workload, workloadOptions, liveness }: SystemTest,
  history: History,
  checkers: readonly Checker[],
  verdicts: readonly Verdict[],
  ledger: readonly Verdict[] = [],
): readonly Verdict[] {
  const verdictsOn = (name: string) => verdicts.filter((_, i) => checkers[i]?.guarantees?.includes(name));
  const properties = liveness.map(({ property }) => property);
  const all = [...new Set([...workloadOptions.guarantees, ...properties])];
  // Nothing is known about the checkers of a user's workload, unless it says what they check.
  const declared =
    isPath(workload.name) && !workload.checks ? all.filter((name) => verdictsOn(name).length > 0) : all;
  // The declarations of a built-in system are not the user's claims.
  const isOwn = isPath(spec.system) && !isPath(workload.name);
  const impossible = system.guarantees.safety.filter(
    (name) => isOwn && declared.includes(name) && verdictsOn(name).length === 0 && !canCheck(system, name),
  );
  const needsMoves = verdictsOn(ACROSS_NODES).length > 0;
  const lacksMoves = needsMoves && !hasMovedSession(history);
  const lacksUpdates = hasEffectiveUpdate(history) === false;
  const isDoubted = (name: string) =>
    lacksUpdates ||
    (name === ACROSS_NODES && lacksMoves) ||
    ledger.some(({ guarantees }) => guarantees?.[name] === false);
  const guarantees = Object.fromEntries(
    declared
      .filter((name) => !impossible.some((one) => one === name))
      .map((name) => [name, isDecided(verdictsOn(name)) && !isDoubted(name)]),
  );
  const spots = [...new Set([...guaranteesFor(workload.name, workloadOptions.guarantees), ...properties])]
    .filter((name) => appliesTo(workload.name, name) && verdictsOn(name).length === 0)
    .map((name) =>
      blindSpot(
        `unchecked-guarantee:${name}`,
        name === ACROSS_NODES
          ? `the system declares ${name}, but no guarantee about sessions that the workload ${workload.name} can test, such as causal`
          : `the system declares ${name}, which the workload ${workload.name} cannot test`,
      ),
    );
  return verdicts.map((verdict) => {
    if (verdict.checker !== 'evidence') return verdict;
    const { vacuous, names } = blindSpotVerdictFields([
      ...spots,
      ...impossible.map((name) =>
        blindSpot(
          `unchecked-guarantee:${name}`,
          `the system declares ${name}, but serves no workload that can test it`,
        ),
      ),
      ...misspelled(system),
      ...blindSpotsIn(verdict),
    ]);
    return {
      ...verdict,
      ...(declared.length > 0 && { guarantees }),
      vacuous,
      ...(names && { names: { ...verdict.names, ...names } }),
      ...(needsMoves && {
        reached: { ...verdict.reached, [NO_MOVES]: !lacksMoves },
        names: { ...verdict.names, ...names, [NO_MOVES]: `unchecked-guarantee:${ACROSS_NODES}` },
      }),
    };
  });
}

/** Whether a guarantee applies to some workload of a system. Nothing is known about the user's own workloads. */
function canCheck({ serves }: SystemTest['system'], guarantee: string): boolean {
  return Object.keys(serves).some((name) => {
    const workload = own(workloads, name);
    if (workload?.checks) return workload.checks.some((one) => one === guarantee);
    // The fixed checkers of a workload such as `compare` stand for any guarantee of consistency or isolation, as those of `append` do.
    return (
      workload === undefined || appliesTo(Object.hasOwn(GUARANTEE_TABLE, name) ? name : 'append', guarantee)
    );
  });
}

/** Any string in `liveness` may be a description, but a single word that resembles a property was meant to be checked. */
function misspelled({ guarantees }: SystemTest['system']): BlindSpot[] {
  return guarantees.liveness.flatMap((entry) => {
    if (typeof entry !== 'string' || !/^[\w-]+$/.test(entry) || promisesInTime([entry]).length > 0) return [];
    const hint = didYouMean(entry, Object.keys(LIVENESS));
    return hint === ''
      ? []
      : blindSpot(`unchecked-guarantee:${entry}`, `the liveness property "${entry}" is unknown${hint}`);
  });
}

function isDecided(verdicts: readonly Verdict[]): boolean {
  if (verdicts.some(({ valid }) => valid === false)) return true;
  return (
    verdicts.length > 0 &&
    verdicts.every(
      ({ valid, compared, details }) => valid === true && compared?.count !== 0 && !details?.isUndecided,
    )
  );
}
