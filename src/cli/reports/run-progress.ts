import { SECOND } from '../../core/world/nanos.ts';
import type { RunPhase, RunProgress } from '../../run/pool/run-progress.ts';
import { formatRoughDuration } from '../terminal/time-left.ts';

/** A run that has taken this many ms is slow enough to be described. */
const SLOW_RUN_MS = 10_000;

const PHASES: Readonly<Record<Exclude<RunPhase, 'workload'>, string>> = {
  waiting: 'loading',
  running: 'running',
  starting: 'starting the servers',
  recovery: 'healing, making the final reads and checking recovery',
  repeating: 'repeating the run to examine a failure or an outage',
  checking: 'checking the history',
};

/** Says what a run is doing: `12 of 60 s of the workload`. */
export function describeRun({ phase, time, timeLimit, stalled = 0 }: RunProgress): string {
  const doing =
    phase === 'workload'
      ? `${Math.floor(time / SECOND)} of ${Math.ceil(timeLimit / SECOND)} s of the workload`
      : PHASES[phase];
  return stalled > 0 ? `${doing}, computing without progress for ${formatRoughDuration(stalled)}` : doing;
}

/** Describes the oldest of the active runs. The list is empty unless that run is slow. */
export function describeSlowRun([oldest]: readonly RunProgress[]): string[] {
  if (oldest === undefined || oldest.elapsed < SLOW_RUN_MS) return [];
  return [`one run has taken ${formatRoughDuration(oldest.elapsed)}: ${describeRun(oldest)}`];
}
