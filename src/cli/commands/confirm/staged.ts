import type { ResolvedSpec } from '../../../core/spec/resolve.ts';
import { counted, grouped } from '../../../core/text/counts.ts';
import { judgedRun } from '../../../report/judged-run.ts';
import { wrap } from '../../../report/layout.ts';
import { summarizeVerdicts } from '../../../report/record/judged.ts';
import { type RunRecord, recordOf } from '../../../report/record/record.ts';
import type { StagedRuns } from '../../../run/confirm/stage-runs.ts';
import type { runJudgedInThread } from '../../../run/judging/judge-in-thread.ts';
import type { JudgedRun } from '../../../run/pool/run-task.ts';
import { historyOf } from '../../../run/shrink/shrink-run.ts';
import { Store } from '../../../store/store.ts';
import type { ConfirmFlags } from '../../flags/flags.ts';
import { jsonOutput } from '../../terminal/json-output.ts';
import type { Terminal } from '../../terminal/terminal.ts';

/** A fresh replay of a run that failed in virtual time. */
export type Failed = Awaited<ReturnType<typeof runJudgedInThread>> & { readonly resolved: ResolvedSpec };

/** Formats the progress line, such as `3 of 12 runs in real time, 2 showed the same violation`. */
export function progressOf(tally: StagedRuns | undefined, times: number): string {
  return `${tally?.runs ?? 0} of ${counted(times, 'run')} in real time, ${tally?.shown ?? 0} showed the same violation`;
}

/** Prints how often a failure reproduced in real time, and stores the first run that shows it. */
export function reportStaged(
  run: string,
  { first, ...counts }: StagedRuns,
  kind: string,
  flags: ConfirmFlags,
  terminal: Terminal,
): void {
  const stored = first && storeRun(first, new Store(flags.store), terminal);
  if (flags.json) {
    terminal.out(jsonOutput({ run, kind, ...counts, ...(stored && { first: stored }) }));
    return;
  }
  const { out, paint, width } = terminal;
  const [headline, ...details] = sentencesOf(counts, kind, 'in real time');
  out([paint.bold(wrap(headline!, width)), ...details.map((text) => wrap(text, width))].join('\n'));
  if (stored === undefined) return;
  out(`\n${judgedRun(stored, terminal)}\n`);
  out(`  ${paint.dim('kept in')}  ${stored.folder}`);
}

/**
 * Returns sentences that say how many runs reproduced the violation and how the other runs ended. `qualifier` is, for
 * example, `in real time`.
 */
export function sentencesOf(
  { runs, shown, others, open, problem }: StagedRuns,
  kind: string,
  qualifier: string,
): string[] {
  const headline =
    shown > 0
      ? `${grouped(shown)} of ${counted(runs, 'run')} ${qualifier} ${shown === 1 ? 'shows' : 'show'} the same violation (${kind}).`
      : `Not seen in ${counted(runs, 'run')} ${qualifier} (${kind}). This does not rule out the bug: its timing may be rare in real time.`;
  return [
    headline,
    ...(others === 0 ? [] : [`${counted(others, 'run')} failed in another way.`]),
    ...(open === 0
      ? []
      : [`${counted(open, 'run')} had no verdict${problem === undefined ? '.' : `: ${problem}`}`]),
  ];
}

/** Stores a real-time run as a new run, and returns its record. */
function storeRun({ outcome, history }: JudgedRun, store: Store, { momus }: Terminal): RunRecord {
  store.prepare();
  const id = store.keep(outcome, history!);
  const judged = summarizeVerdicts(outcome.verdicts, historyOf({ history: history! }));
  return recordOf(outcome, judged, { momus, ...store.place(id) });
}
