// Output of `momus confirm`, which reruns a test that failed in virtual (simulated) time to see whether it also fails
// in real time. These real-time reruns are called staged runs. `StagedRuns` counts them by result.

import type { ResolvedSpec } from '../../../core/spec/resolve.ts';
import { counted, grouped } from '../../../core/text/counts.ts';
import type { StagedRuns } from '../../../debug/confirm/stage-runs.ts';
import { formatRunVerdicts } from '../../../report/judged-run.ts';
import { wrap } from '../../../report/layout.ts';
import { summarizeVerdicts } from '../../../report/record/judged.ts';
import { type RunRecord, recordOf } from '../../../report/record/record.ts';
import type { runJudgedInThread } from '../../../run/judging/judge-in-thread.ts';
import type { JudgedRun } from '../../../run/pool/run-task.ts';
import { historyOf } from '../../../search/shrink/trial-runs.ts';
import { Store } from '../../../store/store.ts';
import type { ConfirmFlags } from '../../flags/flags.ts';
import { jsonOutput } from '../../terminal/json-output.ts';
import type { Terminal } from '../../terminal/terminal.ts';

/** The result of replaying the run that failed in virtual time, with its test settings. */
export type Failed = Awaited<ReturnType<typeof runJudgedInThread>> & { readonly resolved: ResolvedSpec };

/** Formats the progress line, such as `3 of 12 runs in real time, 2 showed the same violation`. */
export function progressOf(tally: StagedRuns | undefined, times: number): string {
  return `${tally?.runs ?? 0} of ${counted(times, 'run')} in real time, ${tally?.shown ?? 0} showed the same violation`;
}

/** Prints how often a failure reproduced in real time, and stores the first failing run. `run` identifies the original run. */
export function reportStaged(
  run: string,
  { first: firstFailure, ...counts }: StagedRuns,
  kind: string,
  flags: ConfirmFlags,
  terminal: Terminal,
): void {
  const storedRun = firstFailure && storeRun(firstFailure, new Store(flags.store), terminal);
  if (flags.json) {
    terminal.out(jsonOutput({ run, kind, ...counts, ...(storedRun && { first: storedRun }) }));
    return;
  }
  const { out, paint, width } = terminal;
  const [headline, ...details] = sentencesOf(counts, kind, 'in real time');
  out([paint.bold(wrap(headline!, width)), ...details.map((text) => wrap(text, width))].join('\n'));
  if (storedRun === undefined) return;
  out(`\n${formatRunVerdicts(storedRun, terminal)}\n`);
  out(`  ${paint.dim('kept in')}  ${storedRun.folder}`);
}

/**
 * Returns sentences that say how many runs reproduced the violation and how the other runs ended. `kind` names the
 * violation. `qualifier` says how the runs were made, such as `in real time`.
 */
export function sentencesOf(
  { runs, shown: reproducedCount, others: otherFailureCount, open: noVerdictCount, problem }: StagedRuns,
  kind: string,
  qualifier: string,
): string[] {
  const headline =
    reproducedCount > 0
      ? `${grouped(reproducedCount)} of ${counted(runs, 'run')} ${qualifier} ${reproducedCount === 1 ? 'shows' : 'show'} the same violation (${kind}).`
      : `Not seen in ${counted(runs, 'run')} ${qualifier} (${kind}). This does not rule out the bug: its timing may be rare in real time.`;
  return [
    headline,
    ...(otherFailureCount === 0 ? [] : [`${counted(otherFailureCount, 'run')} failed in another way.`]),
    ...(noVerdictCount === 0
      ? []
      : [`${counted(noVerdictCount, 'run')} had no verdict${problem === undefined ? '.' : `: ${problem}`}`]),
  ];
}

/** Stores a real-time run as a new run, and returns its record. */
function storeRun(
  { outcome, history, logs }: JudgedRun,
  store: Store,
  { momus: momusCommand }: Terminal,
): RunRecord {
  store.prepare();
  const id = store.keep(outcome, history!, { logs });
  const verdictSummary = summarizeVerdicts(outcome.verdicts, historyOf({ history: history! }));
  return recordOf(outcome, verdictSummary, { momus: momusCommand, ...store.place(id) });
}
