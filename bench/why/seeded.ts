import type { Fault } from '../../src/core/faults/fault.ts';
import { inSeconds, type Nanos, SECOND } from '../../src/core/world/nanos.ts';
import { judgedOf } from '../../src/report/record/judged.ts';
import { runSpec } from '../../src/run/perform/run-spec.ts';
import type { RunPool } from '../../src/run/pool/run-pool.ts';
import { findCause } from '../../src/run/why/find-cause.ts';
import { Turns } from '../../src/run/why/turns.ts';
import { firstFailing } from '../first-failing.ts';
import type { Cause } from './causes.ts';
import type { Measurement } from './measurement.ts';

/** Explains a seeded bug. It runs with the workload and nemeses that expose it, for 20 s, under the first seed that fails. */
export async function measureSeeded(
  system: string,
  bug: string,
  cause: Cause,
  pool: RunPool,
): Promise<Omit<Measurement, 'name'>> {
  const failing = await firstFailing(pool, system, bug, 20 * SECOND);
  if (failing === undefined) return {};
  const turns = new Turns();
  const { outcome, history } = await runSpec(failing, { onHappening: turns.listen });
  const { answer, event, violation, runs } = await findCause(outcome, history, turns, { pool });
  const faults = turns
    .until(Number.POSITIVE_INFINITY, 0)
    .flatMap(({ happening }) => (happening.what === 'fault' ? [happening] : []));
  const at = indexOfCause(cause, faults, violation.complete);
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
  const { time, fault } = faults[at]!;
  const named = answer === 'moment' ? faults.filter((one) => one.time <= event!.time).length - 1 : Number.NaN;
  const kinds: readonly string[] = 'last' in cause ? cause.last : cause.next;
  const [finding] = judgedOf(outcome.verdicts, history).findings;
  return {
    ...{ cause: `${inSeconds(time)} ${fault.kind}`, answer: text, runs },
    isInVerdict: finding!.faults.some(({ kind, begin }) => kind === fault.kind && begin === time),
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
