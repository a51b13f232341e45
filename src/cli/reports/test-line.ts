import type { Validity } from '../../../checkers/checker.ts';
import { counted, stoppedAfter } from '../../core/text/counts.ts';
import { MINUTE, SECOND } from '../../core/world/nanos.ts';
import { isSimulated } from '../../core/world/world.ts';
import { padded } from '../../report/layout.ts';
import type { Style } from '../../report/style.ts';
import type { RunResult } from '../../run/pool/run-task.ts';

/** Formats the one-line result of a test. `requested` is the number of runs requested. The name is padded to `column`. */
export function testLine(
  name: string,
  results: readonly RunResult[],
  requested: number,
  column: number,
  { paint }: Style,
): string {
  const ended = results.filter(({ state }) => state !== 'stopped');
  const valid = count(ended, true);
  const unknown = count(ended, 'unknown');
  // Count usage errors, such as a missing program, separately: they say nothing about the system.
  const rejected = ended.filter((result) => result.state === 'crashed' && result.blame === 'user').length;
  const failed = ended.length - valid - unknown - rejected;
  const isStopped = ended.length < requested;
  const isUndecided = unknown + rejected > 0;
  const colour = failed > 0 ? paint.red : isStopped || isUndecided ? paint.yellow : paint.green;
  const mark = failed > 0 ? '✗' : isStopped ? '-' : isUndecided ? '?' : '✓';
  // Count runs instead of seeds for `--explore`, which makes several runs per seed.
  const isExplored = ended.some(
    (result) => result.state === 'judged' && result.outcome.spec.steering !== undefined,
  );
  const unit = isExplored ? 'run' : 'seed';
  const seeds = counted(ended.length, unit);
  const parts = [
    ...(failed > 0 ? [`${failed} of ${seeds} failed`] : []),
    ...(unknown > 0 ? [`${unknown} of ${seeds} unknown`] : []),
    ...(rejected > 0 ? [`${rejected} of ${seeds} could not run`] : []),
    ...(isStopped ? [stoppedAfter(ended.length, requested, unit)] : []),
  ];
  const found = parts.length === 0 ? paint.dim(seeds) : parts.join(', ');
  return `${colour(mark)} ${padded(name, column)}  ${found}${paint.dim(timeOf(ended))}`;
}

function count(results: readonly RunResult[], valid: Validity): number {
  return results.filter((result) => result.state === 'judged' && result.outcome.valid === valid).length;
}

/** Formats the total duration: ` · 3 min of virtual time`, or ` · 3 min` in real time. Empty if no run finished. */
function timeOf(results: readonly RunResult[]): string {
  if (!results.some(({ state }) => state === 'judged')) return '';
  const nanos = results.reduce(
    (sum, result) => sum + (result.state === 'judged' ? (result.outcome.counts.nanos ?? 0) : 0),
    0,
  );
  const time = nanos < 3 * MINUTE ? `${Math.round(nanos / SECOND)} s` : `${Math.round(nanos / MINUTE)} min`;
  const isRealTime = results.some(
    (result) => result.state === 'judged' && !isSimulated(result.outcome.spec.world),
  );
  return ` · ${time}${isRealTime ? '' : ' of virtual time'}`;
}
