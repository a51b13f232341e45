import type { History } from '../../../histories/history.ts';
import { OperationCounts } from '../../core/function-test/run/operation-counts.ts';
import type { Moment, ScriptedFault } from '../../core/spec/script.ts';
import { isFunctionTest, type TestSpec } from '../../core/spec/test-spec.ts';
import { usualTimeLimit } from '../../core/world/function-tests.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import type { Performed } from '../judging/judge.ts';
import { scriptOf } from '../perform/script-of.ts';

/** The world that restages a virtual-time run: real processes on this machine's Linux. */
export const STAGE = 'linux';

/** The spec that restages a virtual-time run in real time: the same operations, with each fault at the same point among them. */
export function stagedSpec(
  virtual: TestSpec,
  { history, faults = [], faultsBegan = [] }: Pick<Performed, 'history' | 'faults' | 'faultsBegan'>,
): TestSpec {
  const { traced, branch, steering, switches, schedule, cores, ...spec } = virtual;
  const { steady: _, ...given } = spec.script ?? { faults: [] };
  const script = isFunctionTest(spec)
    ? { ...given, faults: withMoments(faults, faultsBegan, history) }
    : scriptOf(history, spec);
  const limit =
    isFunctionTest(spec) && spec.timeLimit === usualTimeLimit('sim') ? usualTimeLimit(STAGE) : spec.timeLimit;
  // Real time has no events to trigger on, and the script supplies the faults anyway.
  const nemeses = spec.nemeses.map(({ name, parameters: { on: _, ...parameters } }) => ({
    name,
    parameters,
  }));
  return { ...spec, nemeses, world: STAGE, timeLimit: limit, script };
}

/** Anchors each fault to the last invocation or completion before it. */
function withMoments(
  faults: readonly ScriptedFault[],
  calls: readonly Nanos[],
  history: History,
): ScriptedFault[] {
  const operations = new OperationCounts();
  let seen = 0;
  let last: (Omit<Moment, 'call' | 'by'> & { readonly time: Nanos }) | undefined;
  return faults.map((fault) => {
    for (; seen < history.length && history.time[seen]! <= fault.at; seen++) {
      const event = history.op(seen);
      const { process, node: host, type, time } = event;
      if (process === 'nemesis' || host === undefined) continue;
      operations.note(event);
      const hasBegun = type === 'invoke';
      last = { host, time, [hasBegun ? 'begun' : 'ended']: operations.count(host, hasBegun) };
    }
    const call = Math.max(1, calls.filter((began) => began <= fault.at).length);
    const began = calls[call - 1] ?? 0;
    const { time, ...moment } = last ?? { time: 0 };
    return { ...fault, after: { call, ...moment, by: fault.at - Math.max(time, began) } };
  });
}
