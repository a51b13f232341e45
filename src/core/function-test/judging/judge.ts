import { crashes, UNSEEN_CHILDREN } from '../../../../checkers/any-run/crashes.ts';
import { failures } from '../../../../checkers/any-run/failures.ts';
import type { NodeAssertions } from '../../../../checkers/any-run/node-assertions.ts';
import { promises } from '../../../../checkers/any-run/promises.ts';
import { repetition, tracingLimits } from '../../../../checkers/any-run/repetition.ts';
import { serverErrorsIfAny } from '../../../../checkers/any-run/server-errors.ts';
import { setup } from '../../../../checkers/any-run/setup.ts';
import { stuckPrograms } from '../../../../checkers/any-run/stuck.ts';
import { vacuity } from '../../../../checkers/any-run/vacuity.ts';
import { DEFAULT_BUDGET, type Verdict } from '../../../../checkers/checker.ts';
import { runCheckers, together } from '../../../../checkers/compose.ts';
import { type EarlyEnd, FailFast } from '../../../../checkers/fail-fast.ts';
import { withoutRequests } from '../../../../checkers/history/without-requests.ts';
import { serialVerdict } from '../../../../checkers/serial/serial.ts';
import { withTrigger } from '../../../../checkers/serial/trigger.ts';
import { fingerprint } from '../../../../histories/fingerprint.ts';
import type { History } from '../../../../histories/history.ts';
import { countOperationsAndFaults } from '../../controller/activity.ts';
import type { LedgerEvidence } from '../../ledger/ledger.ts';
import { hostPlatform } from '../../runtime/platform.ts';
import { acceptedPaths } from '../../spec/accept.ts';
import { isAuto } from '../../spec/auto-world.ts';
import { withStrictVerdict } from '../../spec/blind-spots.ts';
import { withHints } from '../../spec/hints.ts';
import type { LastOutput, Outcome } from '../../spec/outcome.ts';
import type { ScriptedFault } from '../../spec/script.ts';
import type { TestSpec } from '../../spec/test-spec.ts';
import type { Redaction, TestResult, TestTask } from '../run/task.ts';
import { TESTER } from '../run/tester.ts';
import { attempts } from './attempts.ts';
import { evidenceVerdicts } from './evidence.ts';
import { flawedValues } from './flawed-values.ts';
import { missedFaults } from './missed-faults.ts';
import { turns } from './turns.ts';
import { unfinishedOperations } from './unfinished-operations.ts';
import { unreadLines } from './unread-lines.ts';

/** The parts of a run on which its verdict depends. */
interface RunRecord {
  readonly history: History;
  readonly redaction?: Redaction | undefined;
  readonly counts: Readonly<Record<string, number>>;
  /** Verdicts of the checkers that the test called with `check(...)`, and of its ledger. */
  readonly verdicts?: readonly Verdict[] | undefined;
  /** Absent if the run was not recorded with a ledger. */
  readonly evidence?: LedgerEvidence | undefined;
  readonly endedBy?: EarlyEnd | undefined;
  readonly output?: LastOutput | undefined;
  readonly faults?: readonly ScriptedFault[] | undefined;
  readonly refused?: string | undefined;
  readonly traced?: readonly string[] | undefined;
  readonly sharedStarts?: number | undefined;
  readonly servers?: Outcome['servers'];
  readonly programs?: Outcome['programs'];
  readonly files?: Outcome['files'];
  readonly images?: TestSpec['images'] | undefined;
  readonly variables?: TestSpec['variables'] | undefined;
  readonly callDetails?: TestResult['callDetails'];
  /** Likely causes, in case the run fails. */
  readonly hints?: readonly string[] | undefined;
  /** Notes about this machine, which are not part of the history. */
  readonly notes?: readonly string[] | undefined;
}

/** Creates the monitor that ends a run at its first violation if `failFast` is set. It omits `check`, which throws its own violations. */
export function failFastOf(
  { failFast = false }: Pick<TestTask, 'failFast'>,
  assertions: NodeAssertions,
): FailFast {
  const acrossNodes = {
    name: 'assertions',
    online: () => ({ observe: () => assertions.firstViolation ?? null }),
  };
  return new FailFast(failFast ? [promises(), crashes(), acrossNodes] : []);
}

/** Judges the run of a function test. The result depends only on the history and the ledger. */
export function judgeFunctionTest(spec: TestSpec, run: RunRecord): Outcome {
  const outcome = judgeOriginal(spec, run.redaction?.original ?? run);
  return run.redaction?.redactOutcome(outcome) ?? outcome;
}

function judgeOriginal(
  spec: TestSpec,
  {
    history,
    counts,
    endedBy,
    output,
    faults,
    verdicts: requested = [],
    evidence,
    refused,
    traced = [],
    sharedStarts,
    servers,
    programs,
    files,
    images,
    variables,
    notes = [],
    hints,
    callDetails,
  }: RunRecord,
): Outcome {
  const hasTraced = spec.world === 'virtual' || traced.length > 0;
  const lenient = spec.fewSuccesses === true;
  const recorded = withoutRequests(history);
  const checkers = [
    failures({ ofCheckers: false }),
    promises(),
    crashes(),
    ...serverErrorsIfAny(recorded, { expectsFailures: true, clientHost: TESTER }),
    turns(),
    attempts(refused, lenient),
    vacuity({ hasCheckers: (evidence?.checked.length ?? 0) > 0 }),
    ...(hasTraced ? [repetition()] : []),
    ...(spec.world === 'linux' || images !== undefined || notes.length > 0 ? [setup(() => [...notes])] : []),
  ];
  const baseVerdicts = [
    ...requested,
    ...runCheckers(checkers, history, { budget: DEFAULT_BUDGET }).map((verdict) =>
      verdict.possibleGaps
        ? { ...verdict, possibleGaps: [...verdict.possibleGaps, ...(evidence?.possibleGaps ?? [])] }
        : verdict,
    ),
    ...stuckPrograms(history),
    ...unreadLines(history),
    ...(evidence === undefined ? [] : flawedValues(evidence)),
    ...tracingLimits(counts, spec.switches),
    ...(spec.world === 'linux' ? [UNSEEN_CHILDREN] : []),
  ];
  const verdictsOfTest = (): readonly Verdict[] => {
    // A violation needs no further evidence.
    if (baseVerdicts.some(({ valid }) => valid === false)) return withHints(baseVerdicts, hints);
    const further = [
      ...(evidence === undefined ? [] : evidenceVerdicts(recorded, evidence, lenient)),
      ...unfinishedOperations(recorded),
      ...missedFaults(spec.script, faults),
    ];
    return withStrictVerdict([...baseVerdicts, ...further], spec);
  };
  const verdicts =
    spec.trial === undefined ? verdictsOfTest() : trialVerdicts(baseVerdicts, { history, callDetails }, spec);
  return {
    spec: asPerformed(spec, { traced, sharedStarts, images, variables }),
    valid: together(verdicts.map(({ valid }) => valid)),
    verdicts,
    beyond: [],
    endedBy,
    output,
    faults,
    servers,
    programs,
    files,
    platform: hasTraced ? hostPlatform() : undefined,
    fingerprint: fingerprint(history),
    counts: { ...countOperationsAndFaults(history), ...counts },
  };
}

/**
 * A trial suspends its test, so the test's evidence is incomplete. Only violations count, the comparison with serial runs, and the
 * blind spots of tracing.
 */
function trialVerdicts(
  verdicts: readonly Verdict[],
  { history, callDetails }: Pick<RunRecord, 'history' | 'callDetails'>,
  { accept, trial }: TestSpec,
): Verdict[] {
  const kept = verdicts.filter(
    ({ valid, checker, vacuous }) =>
      valid === false ||
      (valid === 'unknown' && !OF_WHOLE_TESTS.includes(checker)) ||
      (vacuous.length > 0 && OF_TRACING.includes(checker)),
  );
  return kept.some(({ valid }) => valid === false)
    ? kept.map((verdict) => withTrigger(verdict, history, trial!.kind))
    : [...kept, serialVerdict(history, acceptedPaths(accept), callDetails)];
}

/** The checkers that judge how much a whole test has verified. */
const OF_WHOLE_TESTS = ['attempts', 'vacuity', 'promises'];

/** The checkers that report where a traced program may differ from a real one. */
const OF_TRACING = ['repetition', 'tracing'];

/** Returns the spec that replays a run. It records the programs that were traced, the shared startup, and the images and variables that were used. */
function asPerformed(
  requested: TestSpec,
  {
    traced = [],
    sharedStarts,
    images,
    variables,
  }: Pick<RunRecord, 'traced' | 'sharedStarts' | 'images' | 'variables'>,
): TestSpec {
  const { traced: _, schedule, ...spec } = requested;
  return {
    ...spec,
    // Exploration picks a schedule before it knows whether any program will be traced. Drop the schedule if none was.
    ...(schedule !== undefined && (!isAuto(requested) || traced.length > 0) && { schedule }),
    ...((isAuto(requested) || traced.length > 0) && { traced }),
    ...(sharedStarts !== undefined && { sharedStarts }),
    ...(images && { images }),
    // A trial also depends on the variables that its test reads after the trial's operation.
    ...(variables && { variables: { ...(spec.trial && spec.variables), ...variables } }),
  };
}
