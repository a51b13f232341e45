import { encodeHistory } from '../../../histories/encode.ts';
import type { TestResult } from '../../core/function-test/run/task.ts';
import { Redactor } from '../../core/secrets/redactor.ts';
import type { Outcome } from '../../core/spec/outcome.ts';
import type { FunctionTest } from '../../core/spec/resolve-function-test.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { summarizeVerdicts } from '../../report/record/judged.ts';
import { interleavedRunsOf } from '../../run/perform/perform-function-test.ts';
import { redactError, redactResult, secretsOf } from '../../run/secrets/redacted-run.ts';
import { withInputs } from '../../run/trials/inputs.ts';
import { titleOf } from '../../run/trials/title.ts';
import type { SearchEnd, SearchHost } from '../search.ts';
import { searchInterleavings } from './search.ts';

/**
 * Searches the interleavings of a test on the real data of its runs, and redacts the results. A finding's `inputs` keep their secrets,
 * because the run that confirms the finding sends their requests again.
 */
export async function findRaces(
  test: FunctionTest,
  host: SearchHost,
  completesPlan = false,
): Promise<SearchEnd | undefined> {
  const redactor = new Redactor(secretsOf(test.spec));
  const perform = interleavedRunsOf(test, host.signal);
  const redacted = (result: TestResult, original: Outcome) => {
    const { history, printed, logs, redaction } = redactResult(result, redactor);
    const outcome = redaction!.redactOutcome(original);
    const judged = summarizeVerdicts(outcome.verdicts, history);
    return { outcome, judged, printed, logs, history: encodeHistory(history) };
  };
  let variables: TestSpec['variables'];
  const search = await searchInterleavings(redactor.restore(test.spec), {
    ...host,
    completesPlan,
    recoveryTime: test.declared.recoveryTime,
    async perform(interleaving) {
      const result = await host.withWorker(() => perform(interleaving));
      variables ??= result.variables;
      redactor.add(secretsOf(test.spec, result.variables));
      return result;
    },
    onSuspect: ({ result, outcome }) =>
      host.announce(`possible ${titleOf(redacted(result, outcome).outcome)} (not confirmed yet)`),
    async onFinding({ outcome, result, inputs }) {
      // A trial ends early, but sends requests that the test builds later, from variables that the trial never reads.
      const spec = { ...outcome.spec, ...(variables && { variables }) };
      const trial = redacted(withInputs(result, inputs), { ...outcome, spec });
      const finding = await host.confirm(trial, { trialInputs: inputs });
      host.report(finding);
      if (finding.state === 'judged')
        host.announce(`found ${titleOf(finding.outcome)}${finding.run ? ` (run ${finding.run})` : ''}`);
    },
    async onFailedTest(result, outcome) {
      const { interleave: _, ...spec } = outcome.spec;
      const failed = redacted(result, { ...outcome, spec });
      // Only a search watches the requests of commands, so a plain run has another fingerprint.
      const own = result.survey?.commands && (await host.run(failed.outcome.spec));
      const hasFailed = own?.state === 'crashed' || (own?.state === 'judged' && own.outcome.valid !== true);
      host.report(hasFailed ? own : await host.confirm(failed));
    },
  }).catch((error) => {
    throw redactError(error, redactor);
  });
  const { printed, ...run } = redacted(search.undisturbed, search.outcome);
  const verdict = redactor.redact(search.verdict);
  return { run: { ...run, ...(verdict.valid !== true && { printed }) }, verdict };
}
