import type { Validity } from '../../../checkers/checker.ts';
import { counted, stoppedAfter } from '../../core/text/counts.ts';
import { MINUTE, SECOND } from '../../core/world/nanos.ts';
import { isSimulated } from '../../core/world/world.ts';
import { padded } from '../../report/layout.ts';
import type { Style } from '../../report/style.ts';
import type { RunResult } from '../../run/pool/run-task.ts';

/** The one-line result of a test for which `asked` runs were requested. The name is padded to `column`. */
export function testLine(
  name: string,
  results: readonly RunResult[],
  asked: number,
  column: number,
  { paint }: Style,
): string {
  const ended = results.filter(({ state }) => state !== 'stopped');
  const valid = count(ended, true);
  const unknown = count(ended, 'unknown');
  // A usage error, such as a missing program, says nothing about the system.
  const rejected = ended.filter((result) => result.state === 'crashed' && result.blame === 'user').length;
  const failed = ended.length - valid - unknown - rejected;
  const isStopped = ended.length < asked;
  const isOpen = unknown + rejected > 0;
  const colour = failed > 0 ? paint.red : isStopped || isOpen ? paint.yellow : paint.green;
  const mark = failed > 0 ? '✗' : isStopped ? '-' : isOpen ? '?' : '✓';
  // A search makes several runs of a seed.
  const isExplored = ended.some((one) => one.state === 'judged' && one.outcome.spec.steering !== undefined);
  const unit = isExplored ? 'run' : 'seed';
  const seeds = counted(ended.length, unit);
  const parts = [
    ...(failed > 0 ? [`${failed} of ${seeds} failed`] : []),
    ...(unknown > 0 ? [`${unknown} of ${seeds} unknown`] : []),
    ...(rejected > 0 ? [`${rejected} of ${seeds} could not run`] : []),
    ...(isStopped ? [stoppedAfter(ended.length, asked, unit)] : []),
  ];
  const found = parts.length === 0 ? paint.dim(seeds) : parts.join(', ');
  return `${colour(mark)} ${padded(name, column)}  ${found}${paint.dim(timeOf(ended))}`;
}

function count(results: readonly RunResult[], valid: Validity): number {
  return results.filter((result) => result.state === 'judged' && result.outcome.valid === valid).length;
}

/** The total duration: ` · 3 min of virtual time`, or ` · 3 min` in real time. Empty if no run finished. */
function timeOf(results: readonly RunResult[]): string {
  if (!results.some(({ state }) => state === 'judged')) return '';
  const nanos = results.reduce(
    (sum, result) => sum + (result.state === 'judged' ? (result.outcome.counts.nanos ?? 0) : 0),
    0,
  );
  const time = nanos < 3 * MINUTE ? `${Math.round(nanos / SECOND)} s` : `${Math.round(nanos / MINUTE)} min`;
  const isReal = results.some(
    (result) => result.state === 'judged' && !isSimulated(result.outcome.spec.world),
  );
  return ` · ${time}${isReal ? '' : ' of virtual time'}`;
}
