import {
  BlindSpots,
  evidenceOf,
  intolerable,
  strictVerdicts,
  unverifiedVerdicts,
  withDeferredGaps,
} from '../../core/spec/blind-spots.ts';
import { blindSpotFields, summarizeFindings } from '../../report/record/judged.ts';
import type { RunResult } from '../pool/run-task.ts';

/**
 * Adjusts the verdicts of a test's runs for coverage across all of them. An invariant or goal is a blind spot only if no
 * run reached it. It is then reported for every run, and a gap is a blind spot only if no run closed it. A pass is `unknown`
 * if the runs together did not verify what the test declared.
 */
export function acrossRuns(results: readonly RunResult[]): RunResult[] {
  const blindSpots = new BlindSpots<null>();
  for (const result of results)
    if (result.state === 'judged') blindSpots.add(evidenceOf(result.outcome.verdicts), null);
  const { unreached, lasting } = blindSpots;
  return results.map((result) => {
    if (result.state !== 'judged' || result.outcome.valid === false) return result;
    const { judged } = result;
    const remaining = blindSpots.remainingIn(result.outcome.verdicts);
    const outcome =
      intolerable(remaining, result.outcome.spec).length === 0
        ? withDeferredGaps(result.outcome)
        : result.outcome;
    const fields = blindSpotFields([...remaining, ...unreached]);
    const { spec } = outcome;
    const ofTest = spec.strict ? strictVerdicts(unreached, spec.accept) : unverifiedVerdicts(lasting, spec);
    const rejections = outcome.valid === true ? ofTest : [];
    if (outcome === result.outcome && rejections.length === 0)
      return { ...result, judged: { ...judged, ...fields } };
    const verdicts = [...outcome.verdicts, ...rejections];
    const { crashes, output, injected } = judged;
    return {
      ...result,
      outcome: { ...outcome, valid: rejections.length === 0 || 'unknown', verdicts },
      judged: { ...summarizeFindings(verdicts, [], { crashes, output, injected }), ...fields },
    };
  });
}
