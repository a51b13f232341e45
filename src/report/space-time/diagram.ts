import type { TestSpec } from '../../core/spec/test-spec.ts';
import type { Judged } from '../record/judged.ts';
import { type Observed, sceneOfBeginning, sceneOfProof } from './scene.ts';
import { spaceTimeSvg } from './svg.ts';

/** Draws the space-time diagram of a run's first violation as SVG, or of its first operations if it has no violation. */
export function diagramOf(
  { system, bugs, seed }: TestSpec,
  { findings }: Judged,
  observed: Observed,
): string {
  const name = [system, ...bugs].join(' with ');
  const shown = findings.find(({ operations }) => operations.length > 0);
  if (shown === undefined) return spaceTimeSvg(sceneOfBeginning(observed), `${name}, seed ${seed}`);
  return spaceTimeSvg(sceneOfProof(shown, observed), `${name}, seed ${seed}: ${shown.kind}`);
}
