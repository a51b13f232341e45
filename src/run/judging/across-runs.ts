import { BlindSpots, doubtsOf, evidenceOf, strictVerdicts } from '../../core/spec/blind-spots.ts';
import { blindSpotFields, judgedWith } from '../../report/record/judged.ts';
import type { RunResult } from '../pool/run-task.ts';

/**
 * Completes the verdicts of all runs of one test. An invariant or goal that some run reached is no blind spot of any run. One that no run reached
 * is a blind spot of each, which makes a pass `unknown` in strict mode.
 */
export function acrossRuns(results: readonly RunResult[]): RunResult[] {
  const all = new BlindSpots<null>();
  for (const result of results)
    if (result.state === 'judged') all.add(evidenceOf(result.outcome.verdicts), null);
  const { unreached } = all;
  return results.map((result) => {
    if (result.state !== 'judged' || result.outcome.valid === false) return result;
    const { outcome, judged } = result;
    const fields = blindSpotFields([...doubtsOf(outcome.verdicts), ...unreached]);
    if (!outcome.spec.strict || outcome.valid !== true || unreached.length === 0)
      return { ...result, judged: { ...judged, ...fields } };
    const verdicts = [...outcome.verdicts, ...strictVerdicts(unreached, outcome.spec.accept)];
    const { crashes, output, injected } = judged;
    return {
      ...result,
      outcome: { ...outcome, valid: 'unknown', verdicts },
      judged: { ...judgedWith(verdicts, [], { crashes, output, injected }), ...fields },
    };
  });
}
