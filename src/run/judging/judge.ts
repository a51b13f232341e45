import { availability } from '../../../checkers/any-run/availability.ts';
import { crashes, UNSEEN_CHILDREN } from '../../../checkers/any-run/crashes.ts';
import { finalState } from '../../../checkers/any-run/final-state.ts';
import { progress } from '../../../checkers/any-run/progress.ts';
import { repetition, tracingLimits } from '../../../checkers/any-run/repetition.ts';
import { serverErrors } from '../../../checkers/any-run/server-errors.ts';
import { hungShutdowns } from '../../../checkers/any-run/shutdowns.ts';
import { stuckPrograms } from '../../../checkers/any-run/stuck.ts';
import { LEAST_SHARE, LEAST_SHARE_OF_SERVERS, successes } from '../../../checkers/any-run/successes.ts';
import { vacuity } from '../../../checkers/any-run/vacuity.ts';
import { type Checker, DEFAULT_BUDGET, type Verdict } from '../../../checkers/checker.ts';
import { runCheckers, together } from '../../../checkers/compose.ts';
import type { EarlyEnd } from '../../../checkers/fail-fast.ts';
import { fingerprint } from '../../../histories/fingerprint.ts';
import type { History } from '../../../histories/history.ts';
import { deadlineFor } from '../../../workloads/shared/guarantees.ts';
import type { Moments } from '../../core/coverage/coverage.ts';
import type { SabotageLog } from '../../core/faults/sabotage/sabotage.ts';
import { judgeFunctionTest } from '../../core/function-test/judging/judge.ts';
import type { Redaction } from '../../core/function-test/run/task.ts';
import type { LedgerEvidence } from '../../core/ledger/ledger.ts';
import { withStrictVerdict } from '../../core/spec/blind-spots.ts';
import { withDurabilityHints, withHints } from '../../core/spec/hints.ts';
import {
  type LastOutput,
  lacksFinalReads,
  type Outcome,
  type ProgramOutput,
} from '../../core/spec/outcome.ts';
import { beyondAssumptions, type ResolvedSpec, type SystemTest } from '../../core/spec/resolve.ts';
import type { ScriptedFault } from '../../core/spec/script.ts';
import { deposesLeaders, inStoredOrder, type TestSpec } from '../../core/spec/test-spec.ts';
import type { OpenQuestion } from '../../core/spec/variation.ts';
import type { CrashReport } from '../../core/world/crash-points.ts';
import { deploy } from '../../core/world/deploy.ts';
import { LIVENESS } from '../../core/world/liveness.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import type { ServerBinary } from '../../core/world/process-deployment.ts';
import type { SiteVisits } from '../../core/world/sites.ts';
import { isSimulated } from '../../core/world/world.ts';
import { platformOf } from '../../worlds/traced/platform.ts';
import type { CpuProfile } from '../perform/cpu/cpu-profile.ts';
import { isPath } from '../user-files/user-module.ts';
import { withCheckedGuarantees } from './checked-guarantees.ts';
import { omittedResult, withClientProblems } from './client-problems.ts';
import { withContinuation } from './continuation.ts';
import { withDependenciesNamed } from './dependencies.ts';
import { evidence, finalOperations } from './evidence.ts';
import { withoutLateReplicas } from './late-replicas.ts';
import { withExcusedOutage } from './outages-under-faults.ts';
import { usedFilesOf, usedProgramsOf } from './programs-of.ts';
import { withoutShortTimeouts } from './short-timeouts.ts';
import { withVersionsNamed } from './versions.ts';
import { withResultShapeCheck } from './wrong-results.ts';

/** Results of a run that is not yet judged. */
export interface UnjudgedRun {
  readonly history: History;
  readonly redaction?: Redaction | undefined;
  /** Activity of the world: events, messages, simulated time ... */
  readonly counts: Readonly<Record<string, number>>;
  /** The violation that ended the run early, if any. */
  readonly endedBy?: EarlyEnd | undefined;
  /** Why the servers did not start, if they crashed during their boot. */
  readonly startError?: string | undefined;
  /** Whether the run continued from a snapshot. */
  readonly isFromSnapshot?: boolean | undefined;
  readonly cpu?: CpuProfile | undefined;
  /** When the servers of the virtual world were ready. The time limit counts from then. */
  readonly readyAt?: Nanos | undefined;
  /** The time limit, if the run has lowered it because it took too long. */
  readonly timeLimit?: Nanos | undefined;
  /** Whether the run was ended at its `CostLimit`, so that its history is incomplete. */
  readonly isTooCostly?: boolean | undefined;
  /** The coverage of a steered run. */
  readonly moments?: Moments | undefined;
  /** Verdicts of the checkers that a function test has called. */
  readonly verdicts?: readonly Verdict[] | undefined;
  readonly evidence?: LedgerEvidence | undefined;
  /** Verdicts on the assertions that the programs of a spec test reported. */
  readonly ledger?: readonly Verdict[] | undefined;
  /** The questions about the system's recovery that further runs must answer. */
  readonly questions?: readonly OpenQuestion[] | undefined;
  readonly cluster?: Verdict['cluster'];
  /** The output of a function test's hosts, or of servers in a livelock, by path below `logs/`. */
  readonly logs?: Readonly<Record<string, string>> | undefined;
  /** The effects of the sabotage, in a mutation test. */
  readonly sabotaged?: SabotageLog | undefined;
  /** The last output of the hosts of a function test. */
  readonly output?: LastOutput | undefined;
  /** The hosts' complete output, if it was kept. */
  readonly printed?: ProgramOutput | undefined;
  /** The faults that a function test injected. */
  readonly faults?: readonly ScriptedFault[] | undefined;
  /** The start time of each `faults(...)` call of a function test. */
  readonly faultsBegan?: readonly Nanos[] | undefined;
  /** The programs that ran traced in the simulator. `servers` lists the programs behind the test's named servers. */
  readonly traced?: readonly string[] | undefined;
  readonly servers?: Outcome['servers'];
  readonly programs?: Outcome['programs'];
  readonly files?: Outcome['files'];
  /** The result of a crash-point search. */
  readonly crash?: CrashReport | undefined;
  /** Likely causes, in case the run fails. */
  readonly hints?: readonly string[] | undefined;
  readonly sites?: SiteVisits | undefined;
  /** Images that services of compose files used. */
  readonly images?: TestSpec['images'] | undefined;
  /** The environment variables that the run has read. */
  readonly variables?: TestSpec['variables'] | undefined;
  /** Machine-specific notes, which are kept out of a function test's history. */
  readonly notes?: readonly string[] | undefined;
}

/** Judges a run by its checkers, in this thread. */
export function judge(resolved: ResolvedSpec, performed: UnjudgedRun): Outcome {
  if (resolved.kind === 'function') return judgeFunctionTest(resolved.spec, performed);
  const verdicts = runCheckers(checkersOf(resolved), realHistoryOf(performed), { budget: DEFAULT_BUDGET });
  return outcomeOf(resolved, performed, verdicts);
}

/** The checkers of a test, in the order of their verdicts. */
export function checkersOf(resolved: SystemTest): Checker[] {
  const { workload, workloadOptions, spec } = resolved;
  // In real time, some liveness guarantees get no checker.
  const checks = workload.checks?.filter(
    (name) => !(name in LIVENESS) || workloadOptions.inTime.some(({ property }) => property === name),
  );
  const own = workload
    .checkers(workloadOptions)
    .map((checker) =>
      checks && checker.covers?.length !== 0 ? { ...checker, guarantees: checks } : checker,
    );
  const declared = [...own, ...resolved.checkers];
  const lenient = spec.fewSuccesses === true;
  const finalReads = (history: History) => finalOperations(history, spec);
  const whole = (checker: Checker) => withContinuation(checker, resolved);
  const untilFinalReads = (checker: Checker) => withContinuation(checker);
  return [
    ...declared.map(whole),
    ...[...progressChecker(resolved), ...availabilityChecker(resolved)].map(untilFinalReads),
    crashes({ stop: resolved.servers ? undefined : 'context.stop(reason)' }),
    ...(resolved.servers ? [serverErrors({ hasErrorCodes: true })] : []),
    ...(spec.world === 'virtual' ? [repetition()] : []),
    untilFinalReads(successes({ least: minSuccessRate(resolved), lenient, finalReads })),
    untilFinalReads(finalState({ finalReads, lenient, isHealed: !lenient || resolved.mustRecover })),
    evidence(resolved, declared),
    vacuity(),
  ];
}

const LEAST_SHARE_UNDER_CHURN = 0.01;

/** The minimum fraction of operations that must succeed. */
function minSuccessRate({ spec, servers }: SystemTest): number {
  const { script, steering, nemeses, failover } = spec;
  // A shrunk run has few operations left, and once the bug is fixed most of them may fail.
  if (script?.operations !== undefined) return 0;
  // Steered faults leave the system little time to serve requests. The search's unsteered runs check the success rate.
  if (steering !== undefined) return 0;
  if (deposesLeaders(spec)) return LEAST_SHARE_UNDER_CHURN;
  // Combined faults that each outlast a failover, as a campaign draws them, also leave the cluster without a leader.
  if (failover !== undefined && nemeses.length > 1) return LEAST_SHARE_UNDER_CHURN;
  return servers ? LEAST_SHARE_OF_SERVERS : LEAST_SHARE;
}

const CUT_SHORT =
  'this failure ended the run before its final reads and integrity checks were complete, so lost data may have gone unnoticed';

/** Combines the checkers' verdicts and the run's metadata into its outcome. */
export function outcomeOf(resolved: SystemTest, performed: UnjudgedRun, judged: readonly Verdict[]): Outcome {
  const { redaction } = performed;
  const outcome = realOutcomeOf(resolved, redaction?.original ?? performed, judged);
  return redaction?.redactOutcome(outcome) ?? outcome;
}

function realOutcomeOf(
  resolved: SystemTest,
  { history, counts, endedBy, images, ledger = [], cluster, hints, files, variables }: UnjudgedRun,
  judged: readonly Verdict[],
): Outcome {
  const { workload, workloadOptions, spec } = resolved;
  const decided = withoutLateReplicas(judged, spec, history);
  const checked = withCheckedGuarantees(resolved, history, checkersOf(resolved), decided, ledger);
  const checkerVerdicts = isPath(spec.system)
    ? withResultShapeCheck(
        checked,
        workload.checkers(workloadOptions).length,
        spec.workload,
        history,
        omittedResult(ledger),
      )
    : checked;
  const allVerdicts = withDurabilityHints(
    [
      ...hungShutdowns(history),
      ...stuckPrograms(history),
      ...checkerVerdicts,
      ...tracingLimits(counts, resolved.spec.switches),
      ...(resolved.servers && !isSimulated(spec.world) ? [UNSEEN_CHILDREN] : []),
      ...ledger,
    ],
    hints,
  );
  const isCutShort = lacksFinalReads({ endedBy, spec: resolved.spec });
  const verdicts = withStrictVerdict(
    withHints(withExcusedOutage(withClientProblems(allVerdicts), history), isCutShort ? [CUT_SHORT] : []).map(
      (verdict) =>
        withoutShortTimeouts(
          withDependenciesNamed(withVersionsNamed(verdict, resolved, history), history, resolved.topology),
          history,
          resolved.spec.timeout,
        ),
    ),
    resolved.spec,
  );
  return {
    spec:
      (images ?? variables) === undefined
        ? spec
        : inStoredOrder({
            ...spec,
            ...(images && { images }),
            ...(variables && { variables: { ...spec.variables, ...variables } }),
          }),
    valid: together(verdicts.map(({ valid }) => valid)),
    verdicts: verdicts.map((verdict) =>
      cluster && verdict.valid === false ? { ...verdict, cluster } : verdict,
    ),
    beyond: beyondAssumptions(resolved),
    endedBy,
    platform: resolved.spec.world === 'virtual' ? platformOf(programsOf(resolved)) : undefined,
    programs: usedProgramsOf(resolved),
    files: usedFilesOf(resolved, files),
    fingerprint: fingerprint(history),
    counts,
  };
}

/** Real programs that the system needs. */
export function programsOf({ spec, system, systemParameters }: SystemTest): readonly ServerBinary[] {
  const options = { workload: spec.workload, bugs: new Set(spec.bugs), parameters: systemParameters };
  const { kind, deployment } = deploy(system, options);
  return kind === 'programs' ? [] : (deployment.requires ?? []);
}

/** The progress checker, if the system guarantees progress within a bound. It works with every workload. */
export function progressChecker({ workloadOptions, nemeses, spec, mustRecover }: SystemTest): Checker[] {
  const deadline = workloadOptions.inTime.find(
    ({ property, isUnbounded }) => property === 'progress' && !isUnbounded,
  );
  const faultsExpected = nemeses.length > 0 && spec.script === undefined;
  return deadline === undefined
    ? []
    : [
        {
          ...progress({ ...deadline, faultsExpected, hasRecoveryCheck: mustRecover }),
          guarantees: ['progress'],
        },
      ];
}

/** The availability checker, if the system guarantees availability. The `cap` workload has its own. */
function availabilityChecker({ workload, workloadOptions }: SystemTest): Checker[] {
  const isGuaranteed = deadlineFor(workloadOptions, 'availability') !== undefined;
  return isGuaranteed && workload.name !== 'cap'
    ? [{ ...availability({ demanded: true }), guarantees: ['availability'] }]
    : [];
}

/** Returns a run's fingerprint without judging the run. Redaction does not change it. */
export function fingerprintOf(performed: UnjudgedRun): string {
  return fingerprint(realHistoryOf(performed));
}

/** Returns the history with its secrets, which must not be stored or shown. */
export function realHistoryOf(performed: UnjudgedRun): History {
  return (performed.redaction?.original ?? performed).history;
}
