import { join } from 'node:path';
import { anomalyKinds } from '../../core/spec/outcome.ts';
import { ofRun } from '../../report/record/commands.ts';
import { trailText } from '../../report/trail/trail-text.ts';
import { writePage } from '../../run/page/write-page.ts';
import type { RunResult } from '../../run/pool/run-task.ts';
import { trailIn } from '../../store/recorded-run.ts';
import { REPORT_FILE } from '../../store/run-folder.ts';
import type { Store } from '../../store/store.ts';
import type { Terminal } from '../terminal/terminal.ts';

/** Pages that are written without being asked for; `momus replay --report` writes more. */
const MOST = 5;
/** Time after which a person at the terminal learns what takes so long (ms). */
const SOON = 3_000;

/** A run in the store, and what was wrong with it. */
export interface Failure {
  readonly run: string;
  readonly kind: string;
}

export interface PageOptions {
  readonly json?: boolean | undefined;
  /** Whether the whole run was printed already, with any stored trail. */
  readonly isWhole?: boolean | undefined;
  /** Whether the caller prints the paths itself. */
  readonly isQuiet?: boolean | undefined;
  /** The most pages to write. */
  readonly most?: number | undefined;
}

/** The violations among these runs, as far as they were stored. */
export function failuresOf(results: readonly RunResult[]): Failure[] {
  return results.flatMap((result) =>
    result.state === 'judged' && result.outcome.valid === false && result.run !== undefined
      ? [{ run: result.run, kind: `${result.outcome.spec.workload} ${anomalyKinds(result.outcome)[0]}` }]
      : [],
  );
}

/**
 * Writes a page for the first run of each kind of failure, beside its verdict, and prints its path and the trail of a lost value. A page that
 * fails changes no verdict.
 */
export async function writeFailurePages(
  failures: readonly Failure[],
  store: Store,
  { json, isWhole, isQuiet, most = MOST }: PageOptions,
  terminal: Terminal,
): Promise<void> {
  const { momus, paint, paintErr } = terminal;
  const first = new Map([...failures].reverse().map(({ run, kind }) => [kind, run]));
  for (const run of [...first.values()].reverse().slice(0, most)) {
    const folder = store.folderOf(run);
    const file = join(folder, REPORT_FILE);
    const notice = setTimeout(() => {
      if (terminal.watched)
        terminal.err(`${run} runs once more for its report (--no-report: none is written)`);
    }, SOON);
    const isShown = isWhole === true && trailIn(folder) !== undefined;
    const problem = await writePage({ file, momus, runs: [{ folder, follows: true }] });
    clearTimeout(notice);
    const trail = json || isShown || isQuiet ? undefined : trailIn(folder);
    if (trail !== undefined) terminal.out(`\n${trailText(trail, terminal)}\n`);
    if (problem !== undefined) {
      const again = `${ofRun('replay', { momus, run, store: store.named })} --report`;
      terminal.err(paintErr.yellow(`no report of ${run}: ${problem}; ${again} tries again`));
    } else if (json) terminal.err(`report  ${file}`);
    else if (!isQuiet) terminal.out(`  ${paint.dim('report')}  ${file}`);
  }
}
