import { availableParallelism } from 'node:os';
import { UsageError } from '../../core/errors/usage-error.ts';
import type { TestResult } from '../../core/function-test/run/task.ts';
import { onAbort } from '../../core/runtime/on-abort.ts';
import type { Outcome } from '../../core/spec/outcome.ts';
import type { FunctionTest } from '../../core/spec/resolve-function-test.ts';
import { escapeForOutput } from '../../report/escape.ts';
import { RunPool } from '../../run/pool/run-pool.ts';
import { withFurther } from '../../run/pool/run-task.ts';
import { keepFailure } from '../../run/stored-runs/keep-failure.ts';
import { titleOf } from '../../run/trials/title.ts';
import { declaredCrashLimit } from '../../search/crash-points/search.ts';
import { Driver, isSearch } from '../../search/driver.ts';
import { suggestionFor } from '../../search/interleave/suggestions.ts';
import { historyOf } from '../../search/shrink/trial-runs.ts';

/** The runner may run other test files at the same time. */
const MAX_WORKERS = 4;

/** A search may take minutes, so it prints its progress at this interval, in ms. */
const PROGRESS_INTERVAL = 30_000;

export interface PerformedTest {
  readonly performed: Pick<TestResult, 'history' | 'printed' | 'thrown' | 'logs'>;
  readonly outcome: Outcome;
  readonly further: readonly string[];
}

/**
 * Performs a seed of a test through the driver. Returns the most important finding, or else the pass. The other findings of a search
 * are stored, and `further` has a line for each, after the lines that suggest an `accept`.
 */
export async function driveTest(test: FunctionTest, signal?: AbortSignal): Promise<PerformedTest> {
  const { spec, declared } = test;
  const announce = (text: string) => console.log(escapeForOutput(`${spec.workload}: ${text}`));
  const pool = new RunPool({ threads: Math.min(MAX_WORKERS, availableParallelism()) });
  const driver = new Driver(pool, { announce });
  const { trials } = driver;
  const timer = setInterval(
    () => trials.expected > 0 && announce(`${trials.done} of about ${trials.expected} trials`),
    PROGRESS_INTERVAL,
  );
  const crashLimit = declaredCrashLimit(test);
  // In strict mode, a pass may still be stored as unknown, if no seed has reached a goal.
  const bringsHistory = spec.strict === true && !isSearch({ spec, crashLimit });
  const mode = { crashLimit, bringsHistory, lastSeed: declared.seeds.at(-1) };
  onAbort(signal, () => void pool.stop());
  const results = await driver
    .run({ spec, seeds: [spec.seed], store: '', keep: 'brought', ...mode }, 'one thread')
    .finally(() => clearInterval(timer));
  await pool.close();
  const [first, ...others] = withFurther(results);
  if (first?.state === 'crashed')
    throw first.blame === 'user' ? new UsageError(first.error.split('\n')) : new Error(first.error);
  if (first?.state !== 'judged') throw new Error('the test was stopped');
  const { outcome, history = '', printed, thrown, logs, searched } = first;
  const outcomes = [first, ...others].flatMap((one) => (one.state === 'judged' ? one.outcome : []));
  const further = [suggestionFor(outcome, outcomes).join('\n')].filter(Boolean);
  for (const other of others) {
    if (other.state === 'crashed') further.push(`another trial has no verdict: ${other.error}`);
    if (other.state !== 'judged') continue;
    const { run } = await keepFailure(
      other.outcome,
      historyOf({ history: other.history! }),
      undefined,
      other.logs,
    );
    further.push(`also found ${titleOf(other.outcome)}${run ? `\n  npx momus replay ${run}` : ''}`);
  }
  for (const note of searched?.notes ?? []) announce(note);
  return { outcome, further, performed: { history: historyOf({ history }), printed, thrown, logs } };
}
