import type { Fault } from '../../src/core/faults/fault.ts';
import { inSeconds, type Nanos, SECOND } from '../../src/core/world/nanos.ts';
import { findCause } from '../../src/debug/why/find-cause.ts';
import { Turns } from '../../src/debug/why/turns.ts';
import { violationOf } from '../../src/debug/why/violation.ts';
import { summarizeVerdicts } from '../../src/report/record/judged.ts';
import { runSpec } from '../../src/run/perform/run-spec.ts';
import type { RunPool } from '../../src/run/pool/run-pool.ts';
import { firstFailing } from '../first-failing.ts';
import type { Cause } from './causes.ts';
import type { Measurement } from './measurement.ts';

/**
 * Explains a seeded bug. It runs with the workload and nemeses that expose it, for 20 s, under the first seed that fails.
 * `verdictOnly` skips `why`, which needs dozens of runs.
 */
export async function measureSeeded(
  system: string,
  bug: string,
  cause: Cause,
  pool: RunPool,
  verdictOnly: boolean,
): Promise<Omit<Measurement, 'name'>> {
  if (verdictOnly && cause === 'always') return { cause };
  const failing = await firstFailing(pool, system, bug, 20 * SECOND);
  if (failing === undefined) return {};
  const turns = new Turns();
  const { outcome, history } = await runSpec(failing, { onHappening: turns.listen });
  const faults = turns
    .until(Number.POSITIVE_INFINITY, 0)
    .flatMap(({ happening }) => (happening.what === 'fault' ? [happening] : []));
  const at = indexOfCause(cause, faults, violationOf(outcome.verdicts, history).complete);
  const culprit = faults[at];
  const [finding] = summarizeVerdicts(outcome.verdicts, history).findings;
  const ofVerdict =
    culprit === undefined
      ? { cause: 'always' }
      : {
          cause: `${inSeconds(culprit.time)} ${culprit.fault.kind}`,
          isInVerdict: finding!.faults.some(
            ({ kind, begin }) => kind === culprit.fault.kind && begin === culprit.time,
          ),
        };
  if (verdictOnly) return ofVerdict;
  const { answer, event, runs } = await findCause(outcome, history, turns, { pool });
  const text = answer === 'moment' ? `${inSeconds(event!.time)} ${event!.text}` : answer;
  // Where no such fault had struck before, ordinary concurrency was enough.
  if (at < 0 || cause === 'always')
    return {
      cause: 'always',
      answer: text,
      runs,
      isNamed: answer === 'always',
      isOfKind: answer !== 'unclear' && (answer === 'always' || event!.what !== 'fault'),
    };
  const named = answer === 'moment' ? faults.filter((one) => one.time <= event!.time).length - 1 : Number.NaN;
  const kinds: readonly string[] = 'last' in cause ? cause.last : cause.next;
  return {
    ...{ ...ofVerdict, answer: text, runs },
    isNamed: Math.abs(named - at) <= 1,
    isOfKind: answer === 'moment' && kinds.includes(event!.kind ?? ''),
  };
}

/** The place of the cause among the faults of a run; -1 where there is none. */
function indexOfCause(
  cause: Cause,
  faults: readonly { readonly time: Nanos; readonly fault: Fault }[],
  complete: Nanos,
): number {
  if (cause === 'always') return -1;
  if ('last' in cause)
    return faults.findLastIndex(({ fault, time }) => cause.last.includes(fault.kind) && time <= complete);
  return faults.findIndex(({ fault, time }) => cause.next.includes(fault.kind) && time > complete);
}
