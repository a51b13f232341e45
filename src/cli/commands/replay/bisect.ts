import { anomalyKinds, type Outcome } from '../../../core/spec/outcome.ts';
import { EXIT } from '../../../findings/exit-codes.ts';
import { blindSpotTexts } from '../../../report/blind-spots.ts';
import { sanitizeName, wrap } from '../../../report/layout.ts';
import { recordOf } from '../../../report/record/record.ts';
import { describeError } from '../../../run/perform/describe-error.ts';
import { isInvalid, type RunResult } from '../../../run/pool/run-task.ts';
import { Driver } from '../../../search/driver.ts';
import { WANTED_CONFIDENCE } from '../../../search/regress/confidence.ts';
import { findBug } from '../../../search/regress/find-bug.ts';
import { pastFailureOf } from '../../../search/regress/past-failure-of.ts';
import { Store } from '../../../store/store.ts';
import { readBudget } from '../../flags/budget.ts';
import type { ReplayFlags } from '../../flags/flags.ts';
import { poolOf } from '../../flags/threads.ts';
import { delayText } from '../../reports/confidence.ts';
import { caseOf } from '../../reports/regression.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { readExtraRuns } from './confirm.ts';
import { openRunOrFile } from './open-spec.ts';

/** Exit code with which `git bisect run` skips a commit. */
const SKIP = 125;

/**
 * `momus replay --bisect`: tests whether this commit has the bug, with the exit codes of `git bisect run`. The code is 0
 * without the bug and 1 with it. It is 125 (skip) if the verdict is unknown, the run crashes, or the system fails to
 * load or respond, or if a different violation may hide the bug. It searches for the bug as `momus regress` does.
 */
export async function bisect(run: string, flags: ReplayFlags, terminal: Terminal): Promise<number> {
  const runs = readExtraRuns(flags.runs);
  const budget = flags.budget === undefined ? undefined : readBudget(flags.budget);
  // Run in a worker thread, so that a commit with an infinite loop in an actor can be stopped and skipped.
  const pool = poolOf(undefined);
  try {
    const store = new Store(flags.store);
    const { resolved, recorded, past } = await openRunOrFile(run, store);
    const bug = recorded === undefined ? past : await pastFailureOf(recorded);
    store.prepare();
    const search = await findBug(resolved, bug, {
      driver: new Driver(pool, { budget }),
      store: store.folder,
      runs,
      tolerates: async ({ outcome }) => !hasOnlyCrashed(outcome),
    });
    if (search.decisive !== undefined) return verdictOf(run, search.decisive.result, terminal);
    if (search.confidence?.delayed) {
      terminal.out(`? ${run}: skipped: ${delayText(search.confidence.delayed)}`);
      return SKIP;
    }
    const result = caseOf(
      run,
      search,
      { passes: true, bug },
      {
        recordOf: ({ outcome, judged }) => recordOf(outcome, judged, { momus: terminal.momus }),
        style: terminal,
      },
    );
    const isMasked =
      ((search.confidence?.level ?? 0) < WANTED_CONFIDENCE ||
        result.blindSpotNames?.includes('low-confidence')) &&
      search.attempts.some((one) => isInvalid(one.result));
    if (isMasked || result.state !== 'passed') {
      const reason = isMasked
        ? 'a different violation may hide the saved bug'
        : `${result.found}\n${result.explanation}`;
      terminal.out(`? ${run}: skipped: ${reason}`);
      return SKIP;
    }
    terminal.out(`✓ ${run}: ${result.found}`);
    for (const spot of blindSpotTexts(result)) terminal.out(wrap(`! ${spot}`, terminal.width));
    return EXIT.valid;
  } catch (error) {
    terminal.out(`? ${run}: skipped: ${describeError(error)}`);
    return SKIP;
  } finally {
    await pool.close();
  }
}

/** Prints the run that has ended the search, and returns the exit code. */
function verdictOf(run: string, result: RunResult, { out }: Terminal): number {
  const skip = (reason: string): number => {
    out(`? ${run}: skipped: ${reason}`);
    return SKIP;
  };
  if (result.state === 'crashed') return skip(`crashed: ${result.error}`);
  if (result.state !== 'judged') return skip('stopped');
  if (hasOnlyCrashed(result.outcome)) return skip('no operation ever succeeded');
  const [first] = result.outcome.verdicts.flatMap((verdict) => verdict.anomalies);
  out(`✗ ${run}: ${first === undefined ? 'invalid' : `${sanitizeName(first.kind)}: ${first.message}`}`);
  return EXIT.invalid;
}

/** A program that only crashes gives no evidence about the bug. */
function hasOnlyCrashed(outcome: Outcome): boolean {
  return outcome.counts.ok === 0 && anomalyKinds(outcome).every((kind) => kind === 'crashed');
}
