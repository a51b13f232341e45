import { crashes } from '../../../../checkers/any-run/crashes.ts';
import { mayMeanFull } from '../../../../checkers/any-run/progress.ts';
import { type Anomaly, DEFAULT_BUDGET, type Verdict } from '../../../../checkers/checker.ts';
import { LEFT_OUT } from '../../../../histories/fault-events.ts';
import { INVOKE, NEMESIS } from '../../../../histories/op.ts';
import { explains, type Symptom } from '../../../core/faults/kinds.ts';
import type { SystemTest } from '../../../core/spec/resolve.ts';
import type { Duties, Duty, Refusal, Variation } from '../../../core/spec/variation.ts';
import { SECOND } from '../../../core/world/nanos.ts';
import { RECOVERY } from '../../judging/continuation.ts';
import { judge, type UnjudgedRun } from '../../judging/judge.ts';
import type { Monitor } from '../monitor.ts';
import { Baseline, patternOf } from './baseline.ts';
import { OperationKinds } from './operation-kinds.ts';

/** Performs a run in virtual time, without storing it. */
export type Repeat = (test: SystemTest, variation: Variation) => Promise<UnjudgedRun>;

/** The load of a run without faults. Errors during its warm-up are not normal errors. */
const CONTROL = { timeLimit: 3 * SECOND, rate: 60, recovery: 0, settle: 0, failFast: false };
const WARM_UP = SECOND;

/** Omits the faults that explain these symptoms. The nemeses still draw them, so the rest of the run changes as little as possible. */
export function omittingFaults(symptoms: readonly Symptom[]): Monitor {
  return {
    aroundFault: ({ kind }, inject) =>
      symptoms.some((symptom) => explains(kind, symptom)) ? Promise.resolve(LEFT_OUT) : inject(),
  };
}

/** Answers a run's open questions by further runs, and adds their violations to its ledger. Its history is unchanged. */
export async function withAnswers(
  test: SystemTest,
  run: UnjudgedRun,
  repeat: Repeat,
  variation: Variation = {},
): Promise<UnjudgedRun> {
  const vary = async (change: Variation): Promise<readonly Verdict[]> => {
    const varied = { ...variation, ...change };
    return judge(test, await withAnswers(test, await repeat(test, varied), repeat, varied)).verdicts;
  };
  const tested = new Set(variation.without);
  let ledger = run.ledger ?? [];
  for (const question of run.questions ?? []) {
    if (ledger.some(isViolation)) break;
    if ('excuse' in question) {
      if (tested.has(question.excuse)) continue;
      tested.add(question.excuse);
      const verdicts = await vary({ without: [...(variation.without ?? []), question.excuse] });
      const faults = question.excuse === 'late-timers' ? 'clock jumps' : 'disk errors';
      ledger = withFindings(
        ledger,
        verdicts,
        `This happened when Momus repeated the run without its ${faults}.`,
      );
    } else if ('full' in question) {
      const control = await repeat(withoutFaults(test, 2 * question.operations), { isControl: true });
      if (!hasRoom(test, control, question)) continue;
      const origin = 'It is not full, because it accepted more updates in a run without faults.';
      ledger = withFindings(ledger, await vary({ hasRoom: true }), origin);
    } else {
      const control = await repeat(withoutFaults(test), { isControl: true });
      const crashed = crashes().check(control.history, { budget: DEFAULT_BUDGET });
      ledger = withFindings(ledger, [crashed], 'This happened in a further run without faults.');
      const duties = dutiesIn(test, control, question.refusals);
      if (duties === undefined || ledger.some(isViolation)) continue;
      const verdicts = Object.keys(duties).length === 0 ? question.ifNormal : await vary({ duties });
      const answered = [
        ...ledger.filter(({ checker }) => checker !== RECOVERY),
        ...verdicts.filter(({ checker }) => checker === RECOVERY),
      ];
      ledger = withFindings(answered, verdicts, 'In a run without faults, these operations succeeded.');
    }
  }
  return { ...run, ledger };
}

function isViolation({ valid }: Verdict): boolean {
  return valid === false;
}

function isUndecidedOutage({ valid, checker }: Verdict): boolean {
  return valid === 'unknown' && (checker === RECOVERY || checker === 'final-state');
}

/**
 * Adds another run's violations to a ledger, without their references to that run's history. Without a violation, it adds an
 * outage that the other run has left undecided.
 */
function withFindings(
  ledger: readonly Verdict[],
  verdicts: readonly Verdict[],
  origin: string,
): readonly Verdict[] {
  const adopt = ({ kind, subtype, message, stack, error, at }: Anomaly): Anomaly => ({
    kind,
    subtype,
    message: `${message} ${origin}`,
    ops: [],
    stack,
    error,
    at,
  });
  const violations = verdicts.filter(isViolation).map(({ checker, property, anomalies, counts }): Verdict => {
    return { checker, property, valid: false, anomalies: anomalies.map(adopt), counts, vacuous: [] };
  });
  if (violations.length > 0)
    return [...ledger.filter((verdict) => !isUndecidedOutage(verdict)), ...violations];
  const undecided = verdicts.find(isUndecidedOutage);
  if (undecided === undefined || ledger.some(isUndecidedOutage)) return ledger;
  return [...ledger, { ...undecided, checker: RECOVERY, reason: `${undecided.reason}. ${origin}` }];
}

/** A test of the same system and workload without faults, with about `operations` more operations than usual. */
function withoutFaults(test: SystemTest, operations = 0): SystemTest {
  const { script, steering, branch, crash, burst, triedSites, ...spec } = test.spec;
  const timeLimit = CONTROL.timeLimit + Math.ceil(operations / CONTROL.rate) * SECOND;
  return { ...test, nemeses: [], spec: { ...spec, ...CONTROL, timeLimit, nemeses: [] } };
}

/** Whether a control run has accepted more than `stored` updates, and has rejected none as a full system would. */
function hasRoom(
  test: SystemTest,
  { history }: UnjudgedRun,
  { full, stored }: { readonly full: string; readonly stored: number },
): boolean {
  const baseline = new Baseline(new OperationKinds(test));
  for (const event of history) {
    const { process, type, error, index } = event;
    if (process === 'nemesis' || type === 'invoke') continue;
    if (type === 'ok') baseline.noteUpdate(history.op(history.pair[index]!), event);
    else if (error !== undefined && (mayMeanFull(error) || patternOf(error) === patternOf(full)))
      return false;
  }
  return baseline.stored > stored;
}

/** Returns the duties that the refusals violate. Returns undefined if the control run has shown too little. */
function dutiesIn(
  test: SystemTest,
  { history }: UnjudgedRun,
  refusals: readonly Refusal[],
): Duties | undefined {
  const baseline = new Baseline(new OperationKinds(test));
  let began: number | undefined;
  for (let i = 0; i < history.length; i++) {
    if (history.type[i] !== INVOKE || history.process[i] === NEMESIS || history.pair[i]! < 0) continue;
    const [invocation, completion] = [history.op(i), history.op(history.pair[i]!)];
    baseline.noteInvocation(invocation, 'before');
    began ??= invocation.time;
    if (completion.type === 'ok' || invocation.time >= began + WARM_UP)
      baseline.noteCompletion(invocation, completion, 'before');
  }
  const duties: Record<string, Duty> = {};
  let isExplained = true;
  for (const { kind, error, isNeverServed } of refusals) {
    const duty = baseline.hasWorked(kind) ? baseline.dutyOf(kind) : undefined;
    if (isNeverServed && baseline.hasWorked(kind)) duties[kind] = duty ?? 'some node';
    else if (duty === undefined) isExplained = false;
    else if (duty !== 'some node' && !baseline.isNormalError(kind, error)) duties[kind] = duty;
  }
  return isExplained || Object.keys(duties).length > 0 ? duties : undefined;
}
