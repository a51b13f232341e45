import { join } from 'node:path';
import { anomalyKinds, type Outcome } from '../../core/spec/outcome.ts';
import { symptomsOf } from '../../findings/symptom.ts';
import { commandForRun } from '../../report/record/commands.ts';
import { trailText } from '../../report/trail/trail-text.ts';
import { writePage } from '../../run/page/write-page.ts';
import type { RunResult } from '../../run/pool/run-task.ts';
import { trailIn } from '../../store/recorded-run.ts';
import { REPORT_FILE } from '../../store/run-folder.ts';
import type { Store } from '../../store/store.ts';
import type { Terminal } from '../terminal/terminal.ts';

/** Maximum number of pages written automatically. `momus replay --report` writes the page of any other run. */
const MAX_PAGES = 5;
/** Delay before the user is notified that a page is being written, in ms. */
const NOTICE_DELAY = { interactive: 3_000, logged: 30_000 };

/** After a budget has ended, replays for pages may begin for this long, in ms. */
export const REPLAY_OVERTIME = 15_000;

/** A stored run and its kind of failure. */
export interface Failure {
  readonly run: string;
  readonly kind: string;
}

export interface PageOptions {
  readonly json?: boolean | undefined;
  /** Whether the whole run was already printed, including its stored trail (the path of a lost value through the system). */
  readonly isWhole?: boolean | undefined;
  /** Whether the caller prints the paths itself. */
  readonly isQuiet?: boolean | undefined;
  /** Maximum number of pages to write. */
  readonly most?: number | undefined;
  /** After this many ms, only the pages that need no replay are written. */
  readonly replayTime?: number | undefined;
}

/** Returns the stored runs that have a violation. */
export function failuresOf(results: readonly RunResult[]): Failure[] {
  return results.flatMap((result) =>
    result.state === 'judged' && result.outcome.valid === false && result.run !== undefined
      ? [{ run: result.run, kind: kindOf(result.outcome) }]
      : [],
  );
}

/** The findings of one search of interleavings are distinct, so each is a kind of its own. */
function kindOf(outcome: Outcome): string {
  const { workload, trial } = outcome.spec;
  return `${workload} ${trial === undefined ? anomalyKinds(outcome)[0] : symptomsOf(outcome)[0]?.key}`;
}

/**
 * For the first run of each kind of failure, writes an HTML page in the run's directory and prints its path. If the run
 * lost a value, also prints the value's trail. An error while writing a page does not change the verdict.
 */
export async function writeFailurePages(
  failures: readonly Failure[],
  store: Store,
  { json, isWhole, isQuiet, most = MAX_PAGES, replayTime = Number.POSITIVE_INFINITY }: PageOptions,
  terminal: Terminal,
): Promise<void> {
  const { momus, paint, paintErr } = terminal;
  const deadline = performance.now() + replayTime;
  const firstRunByKind = new Map([...failures].reverse().map(({ run, kind }) => [kind, run]));
  for (const run of [...firstRunByKind.values()].reverse().slice(0, most)) {
    const folder = store.folderOf(run);
    const file = join(folder, REPORT_FILE);
    const notice = setTimeout(
      () => terminal.err(`${run} is being replayed to write its report (--no-report skips this)`, 'progress'),
      NOTICE_DELAY[terminal.watched ? 'interactive' : 'logged'],
    );
    const isTrailShown = isWhole === true && trailIn(folder) !== undefined;
    const task = { file, momus, runs: [{ folder, follows: true }] } as const;
    const problem = await writePage(task, performance.now() < deadline);
    clearTimeout(notice);
    const trail = json || isTrailShown || isQuiet ? undefined : trailIn(folder);
    if (trail !== undefined) terminal.out(`\n${trailText(trail, terminal)}\n`);
    if (problem !== undefined) {
      const retryCommand = `${commandForRun('replay', { momus, run, store: store.named })} --report`;
      terminal.err(paintErr.yellow(`no report of ${run}: ${problem}; ${retryCommand} tries again`));
    } else if (json) terminal.err(`report  ${file}`);
    else if (!isQuiet) terminal.out(`  ${paint.dim('report')}  ${file}`);
  }
}
