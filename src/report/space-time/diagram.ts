import type { TestSpec } from '../../core/spec/test-spec.ts';
import type { Judged } from '../record/judged.ts';
import { type Observed, sceneOfBeginning, sceneOfProof } from './scene.ts';
import { spaceTimeSvg } from './svg.ts';

/** The picture of a run: the first violation, or where there is none the first operations. */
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
