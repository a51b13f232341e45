import { Redactor } from '../../core/secrets/redactor.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { type InterleaveOptions, type InterleaveResult, searchInterleavings } from '../interleave/search.ts';
import { redactError, redactOutcome, redactResult, secretsOf } from './redacted-run.ts';

/**
 * Searches interleavings on the real data of the runs, and redacts the results. A finding's `inputs` keep their secrets, because the
 * run that confirms the finding sends their requests again.
 */
export async function searchRedacted(spec: TestSpec, options: InterleaveOptions): Promise<InterleaveResult> {
  const redactor = new Redactor(secretsOf(spec));
  let variables: TestSpec['variables'];
  try {
    const { undisturbed, outcome, ...rest } = await searchInterleavings(redactor.restore(spec), {
      ...options,
      async perform(...request) {
        const result = await options.perform(...request);
        variables ??= result.variables;
        redactor.add(secretsOf(spec, result.variables));
        return result;
      },
      onFinding(finding) {
        // A trial ends early, but sends requests that the test builds later, from variables that the trial never reads.
        const complete = { ...finding.outcome.spec, ...(variables && { variables }) };
        const outcome = redactOutcome({ ...finding.outcome, spec: complete }, redactor);
        return options.onFinding({ ...finding, outcome });
      },
      onTrials: (count, coverage) =>
        options.onTrials?.(count, {
          verdict: () => redactor.redact(coverage.verdict()),
          expectedTrials: coverage.expectedTrials,
        }),
    });
    const redacted = redactResult(undisturbed, redactor);
    return {
      ...redactor.redact(rest),
      undisturbed: redacted,
      outcome: redacted.redaction!.redactOutcome(outcome),
    };
  } catch (error) {
    throw redactError(error, redactor);
  }
}
