import { crashSignalOf, type ExcuseFields } from '../../../histories/excuses.ts';
import type { History } from '../../../histories/history.ts';
import { parseDiagnosis, REFUSED_CALLS, ROUTINE_PROBES } from '../../../histories/recorded-texts.ts';
import { failedCheckIn } from '../ledger/failed-checks.ts';

/** The failed checks that mean a bug. Many servers reject their configuration with any other panic or exception. */
const BUG = /assert|is not true|Guru Meditation|Check failed|invariant|runtime error:|index out of bounds/i;

/** SIGABRT is absent, because it also follows a panic or an uncaught exception. */
const CRASH_SIGNALS: readonly (string | undefined)[] = ['SIGSEGV', 'SIGBUS', 'SIGFPE'];

interface Exit extends ExcuseFields {
  readonly code?: number | null;
  readonly signal?: string | null;
  readonly log?: readonly string[];
}

/**
 * Whether a start has failed because a server crashed: it failed an assertion or a check of its runtime, or died of a signal such as
 * SIGSEGV. A signal without a message does not count if `startError` lists a refused system call that may have caused it.
 * Without `countsChecks`, only invalid memory accesses count, because a failed check may also reject a configuration.
 */
export function hasBootCrash(history: History, startError: string, { countsChecks = true } = {}): boolean {
  const refused = startError.split(REFUSED_CALLS)[1]?.split(/[;\n]/)[0]?.split(', ') ?? [];
  const mayNeedCall = refused.some((call) => !ROUTINE_PROBES.includes(call));
  for (let i = 0; i < history.length; i++) {
    if (!['process/exit', 'process/crash'].includes(history.fName(i))) continue;
    const [exit, error = ''] = [(history.value(i) ?? {}) as Exit, history.error(i)];
    if (exit.expected !== undefined || parseDiagnosis(error) !== undefined) continue;
    const [headline = ''] = failedCheckIn(error, exit.log ?? [])?.report.split('\n') ?? [];
    if (countsChecks ? BUG.test(headline) : /nil pointer dereference/.test(headline)) return true;
    if (CRASH_SIGNALS.includes(crashSignalOf(exit)) && !mayNeedCall) return true;
  }
  return false;
}
