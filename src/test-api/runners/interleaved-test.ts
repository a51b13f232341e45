import { judgeFunctionTest } from '../../core/function-test/judging/judge.ts';
import type { TestResult } from '../../core/function-test/run/task.ts';
import type { Outcome } from '../../core/spec/outcome.ts';
import type { FunctionTest } from '../../core/spec/resolve-function-test.ts';
import { escapeForOutput } from '../../report/escape.ts';
import { outcomeOfSearch, rankOf, titleOf } from '../../run/interleave/search.ts';
import { suggestionFor } from '../../run/interleave/suggestions.ts';
import { interleavedRunsOf, performFunctionTest } from '../../run/perform/perform-function-test.ts';
import { searchRedacted } from '../../run/secrets/redacted-search.ts';
import { confirmedOutcome } from '../../run/snapshots/confirm.ts';
import { keepFailure } from '../../run/stored-runs/keep-failure.ts';

/** A search may take minutes, so it prints its progress after this many trials. */
const PROGRESS_STEP = 20;

interface JudgedTest {
  readonly performed: TestResult;
  readonly outcome: Outcome;
}

/**
 * Searches the interleavings of a test for a test runner. Returns the most important finding, or else the test's own run. The other
 * findings are stored, and `further` has a line for each, after the lines that suggest an `accept`.
 */
export async function performInterleaved(
  test: FunctionTest,
  signal: AbortSignal,
): Promise<JudgedTest & { readonly further: readonly string[] }> {
  const findings: JudgedTest[] = [];
  let trials = 0;
  const result = await searchRedacted(test.spec, {
    perform: interleavedRunsOf(test, signal),
    recoveryTime: test.declared.recoveryTime,
    onTrials(count) {
      const reported = Math.floor(trials / PROGRESS_STEP);
      trials += count;
      if (Math.floor(trials / PROGRESS_STEP) > reported)
        console.log(
          escapeForOutput(`${test.spec.workload}: ${trials} of about ${test.spec.interleave} trials`),
        );
    },
    async onFinding({ outcome: unconfirmed, inputs }) {
      const { spec } = unconfirmed;
      const performed = await performFunctionTest({ ...test, spec }, { signal, trialInputs: inputs });
      const confirmed = confirmedOutcome(judgeFunctionTest(spec, performed), unconfirmed);
      findings.push({ performed, outcome: confirmed });
      console.log(escapeForOutput(`${spec.workload}: found ${titleOf(confirmed)}`));
    },
  });
  const { undisturbed, outcome, verdict } = result;
  if (outcome.valid !== true) findings.push({ performed: undisturbed, outcome });
  const [first, ...others] = findings.sort((a, b) => rankOf(a.outcome) - rankOf(b.outcome));
  const outcomes = findings.map(({ outcome }) => outcome);
  const suggestion = first === undefined ? [] : suggestionFor(first.outcome, outcomes);
  const further = suggestion.length === 0 ? [] : [suggestion.join('\n')];
  for (const other of others) {
    const { run } = await keepFailure(other.outcome, other.performed.history);
    further.push(
      `also found ${titleOf(other.outcome)}${run === undefined ? '' : `\n  npx momus replay ${run}`}`,
    );
  }
  if (first !== undefined) return { ...first, further };
  for (const note of verdict.notes ?? []) console.log(escapeForOutput(`${test.spec.workload}: ${note}`));
  return { performed: undisturbed, outcome: outcomeOfSearch(result, test.spec), further };
}
