import { MILLISECOND, type Nanos, SECOND } from '../../core/world/nanos.ts';
import type { ScriptedSpec } from './scripted-spec.ts';

/** Maximum number of gaps in the schedule to shorten, longest first. */
const MAX_GAPS = 12;

/** Gaps up to this length are not shortened. */
export const SHORT_GAP: Nanos = 100 * MILLISECOND;

/** The time left after the last operation or fault, so that it can take effect. */
export const AFTERMATH: Nanos = SECOND;

/** A test may fail this much later in steady mode than in the recorded run. */
export const STEADY_MARGIN: Nanos = 2 * SECOND;

/** The amounts by which to try shortening a gap, largest first. */
export function cutsOf(gap: Nanos): Nanos[] {
  return [0.95, 0.75, 0.5].map((part) => Math.floor(gap * part));
}

/** Ends the test soon after its last operation or fault. Its time limit counts from `start`. */
export function endedEarly(spec: ScriptedSpec, start: Nanos = 0): ScriptedSpec {
  const { operations, faults } = spec.script;
  const last = Math.max(start, ...operations.map(({ at }) => at), ...faults.map(({ at }) => at));
  const end = Math.ceil((last + AFTERMATH - start) / MILLISECOND) * MILLISECOND;
  // A run that crashed during its boot has no start.
  return Number.isFinite(start) ? { ...spec, timeLimit: Math.min(spec.timeLimit, end) } : spec;
}

/** The time of the first operation or fault. In a recorded run, that is when the servers were ready. */
export function startOf({ script: { operations, faults } }: ScriptedSpec): Nanos {
  return Math.min(operations[0]?.at ?? Number.POSITIVE_INFINITY, faults[0]?.at ?? Number.POSITIVE_INFINITY);
}

/** Ends the test at `end`, without recovery or settling time. Returns it unchanged if that would not shorten it. */
export function endedAt(spec: ScriptedSpec, end: Nanos, start: Nanos): ScriptedSpec {
  const timeLimit = Math.ceil((end - start) / MILLISECOND) * MILLISECOND;
  return timeLimit > 0 && timeLimit < spec.timeLimit ? { ...spec, timeLimit, recovery: 0, settle: 0 } : spec;
}

/** The test without its recovery phase, or no candidate if it has none. */
export function withoutRecovery(spec: ScriptedSpec): ScriptedSpec[] {
  return spec.recovery === 0 ? [] : [{ ...spec, recovery: 0 }];
}

/** Variants of the test with less settling time before the final reads. */
export function withShorterSettle(spec: ScriptedSpec): ScriptedSpec[] {
  return [0, SECOND].filter((settle) => settle < spec.settle).map((settle) => ({ ...spec, settle }));
}

/** The end times of the longest gaps in which no operation or fault starts. */
export function longGaps({ script: { operations, faults } }: ScriptedSpec): Nanos[] {
  const times = [0, ...operations.map(({ at }) => at), ...faults.map(({ at }) => at)].sort((a, b) => a - b);
  return times
    .map((end, i) => ({ end, gap: end - (times[i - 1] ?? end) }))
    .filter(({ gap }) => gap > SHORT_GAP)
    .sort((a, b) => b.gap - a.gap)
    .slice(0, MAX_GAPS)
    .map(({ end }) => end);
}

/** Moves all operations and faults at or after `from` earlier by `by`. */
export function shiftedEarlier(spec: ScriptedSpec, from: Nanos, by: Nanos): ScriptedSpec {
  const moved = <T extends { readonly at: Nanos }>(move: T): T =>
    move.at >= from ? { ...move, at: move.at - by } : move;
  const { operations, faults } = spec.script;
  return {
    ...spec,
    // Operations in the recovery phase can move by more than the time limit.
    timeLimit: Math.max(1, Math.ceil((spec.timeLimit - by) / MILLISECOND)) * MILLISECOND,
    script: { ...spec.script, operations: operations.map(moved), faults: faults.map(moved) },
  };
}
