import { BlindSpots, evidenceOf, runBlindSpots, strictVerdicts } from '../../core/spec/blind-spots.ts';
import { blindSpotFields, summarizeFindings } from '../../report/record/judged.ts';
import type { RunResult } from '../pool/run-task.ts';

/**
 * Adjusts the verdicts of a test's runs for coverage across all of them. An invariant or goal is a blind spot only if no
 * run reached it. It is then reported for every run, and turns a pass into `unknown` in strict mode.
 */
export function acrossRuns(results: readonly RunResult[]): RunResult[] {
  const blindSpots = new BlindSpots<null>();
  for (const result of results)
    if (result.state === 'judged') blindSpots.add(evidenceOf(result.outcome.verdicts), null);
  const { unreached } = blindSpots;
  return results.map((result) => {
    if (result.state !== 'judged' || result.outcome.valid === false) return result;
    const { outcome, judged } = result;
    const fields = blindSpotFields([...runBlindSpots(outcome.verdicts), ...unreached]);
    if (!outcome.spec.strict || outcome.valid !== true || unreached.length === 0)
      return { ...result, judged: { ...judged, ...fields } };
    const verdicts = [...outcome.verdicts, ...strictVerdicts(unreached, outcome.spec.accept)];
    const { crashes, output, injected } = judged;
    return {
      ...result,
      outcome: { ...outcome, valid: 'unknown', verdicts },
      judged: { ...summarizeFindings(verdicts, [], { crashes, output, injected }), ...fields },
    };
  });
}
