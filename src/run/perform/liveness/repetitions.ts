import { LEFT_OUT } from '../../../../checkers/any-run/outage-excuses.ts';
import type { Anomaly, Verdict } from '../../../../checkers/checker.ts';
import { INVOKE, NEMESIS } from '../../../../histories/op.ts';
import { explains, type Symptom } from '../../../core/faults/kinds.ts';
import type { SystemTest } from '../../../core/spec/resolve.ts';
import type { Duties, Refusal, Variation } from '../../../core/spec/variation.ts';
import { SECOND } from '../../../core/world/nanos.ts';
import { judge, type UnjudgedRun } from '../../judging/judge.ts';
import type { Monitor } from '../monitor.ts';
import { Baseline } from './baseline.ts';
import { RECOVERY } from './doubts.ts';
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

/** Answers a run's open questions by further runs, and adds their violations of liveness to its ledger. Its history is unchanged. */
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
  let ledger = run.ledger ?? [];
  for (const question of run.questions ?? []) {
    if (ledger.some(isStuck)) break;
    if ('excuse' in question) {
      if (variation.without?.includes(question.excuse)) continue;
      const verdicts = await vary({ without: [...(variation.without ?? []), question.excuse] });
      const faults = question.excuse === 'late-timers' ? 'clock jumps' : 'disk errors';
      ledger = [
        ...ledger,
        ...adopted(verdicts, `This happened when Momus repeated the run without its ${faults}.`),
      ];
    } else {
      const duties = dutiesIn(test, await repeat(controlOf(test), { duties: {} }), question.refusals);
      if (duties === undefined) continue;
      const verdicts = Object.keys(duties).length === 0 ? question.ifNormal : await vary({ duties });
      ledger = [
        ...ledger.filter(({ checker }) => checker !== RECOVERY),
        ...verdicts.filter(({ checker }) => checker === RECOVERY),
        ...adopted(verdicts, 'In a run without faults, these operations succeeded.'),
      ];
    }
  }
  return { ...run, ledger };
}

function isStuck({ valid, property }: Verdict): boolean {
  return valid === false && property === 'liveness';
}

/** Returns another run's violations of liveness, without their references to that run's history. */
function adopted(verdicts: readonly Verdict[], origin: string): Verdict[] {
  const adopt = ({ kind, subtype, message, stack }: Anomaly): Anomaly => ({
    kind,
    ...(subtype !== undefined && { subtype }),
    message: `${message} ${origin}`,
    ops: [],
    ...(stack && { stack }),
  });
  return verdicts
    .filter(isStuck)
    .map(({ cluster: _, ...verdict }) => ({ ...verdict, anomalies: verdict.anomalies.map(adopt) }));
}

/** A short test of the same system and workload, without faults. */
function controlOf(test: SystemTest): SystemTest {
  const { script, steering, branch, crash, burst, triedSites, ...spec } = test.spec;
  return { ...test, nemeses: [], spec: { ...spec, ...CONTROL, nemeses: [] } };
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
    began ??= invocation.time;
    if (completion.type === 'ok' || invocation.time >= began + WARM_UP)
      baseline.noteCompletion(invocation, completion, 'before');
  }
  const duties: Record<string, Duties[string]> = {};
  const served = new Map(baseline.served);
  for (const refusal of refusals) {
    if (!served.has(refusal.kind)) continue;
    if (baseline.isUnexpected(refusal)) duties[refusal.kind] = 'every node';
    else if (refusal.isNeverServed) duties[refusal.kind] ??= 'some node';
  }
  return Object.keys(duties).length > 0 || refusals.every(({ kind }) => served.has(kind))
    ? duties
    : undefined;
}
