import type { Verdict } from '../../../checkers/checker.ts';
import type { History } from '../../../histories/history.ts';
import { UsageError } from '../../core/errors/usage-error.ts';
import type { ResolvedSpec } from '../../core/spec/resolve.ts';
import { type Nanos, parseDuration } from '../../core/world/nanos.ts';
import { runJudgedInThread } from '../../run/judging/judge-in-thread.ts';
import type { RecordedRun } from '../../store/recorded-run.ts';
import { violationOf } from '../why/violation.ts';

/** The parts of a finished run that are needed to resolve the moment `violation`. */
export interface JudgedRun {
  readonly verdicts: readonly Verdict[];
  readonly history: History;
}

const VIOLATION = 'violation';

/** Returns a failed run's verdicts and history, from the store or by running it. Throws a `UsageError` if it has no violation. */
export async function judgedRun(
  resolved: ResolvedSpec,
  recorded: RecordedRun | undefined,
): Promise<JudgedRun> {
  if (recorded?.valid === false) return { verdicts: recorded.verdicts, history: await recorded.history() };
  const { outcome, history } = await runJudgedInThread(resolved);
  if (outcome.valid !== false)
    throw new UsageError('this run has no violation; specify a time instead, such as 21.3s');
  return { verdicts: outcome.verdicts, history };
}

/**
 * Parses a moment of a run: `21.3s`, `21.342 s`, `21300ms`, `21.342` (seconds), or `violation`. Only `violation` calls
 * `judged`. It resolves to the time when the violation became visible (`shown`), or when the operation that exposes it was
 * invoked (`begun`). Throws a `UsageError` that names `where` for invalid input.
 */
export async function readMoment(
  text: string,
  where: string,
  judged: () => Promise<JudgedRun>,
  violation: 'begun' | 'shown' = 'shown',
): Promise<Nanos> {
  if (text === VIOLATION) {
    const { verdicts, history } = await judged();
    return violationOf(verdicts, history)[violation];
  }
  const time = text.trim().replace(/(?<=\d)\s+(?=[a-z])/, '');
  return parseDuration(/^\d+(\.\d+)?$/.test(time) ? `${time}s` : time, where);
}
