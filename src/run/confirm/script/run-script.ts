import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { onAbort } from '../../../core/runtime/on-abort.ts';
import { removeTree } from '../../../core/runtime/remove.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { StagedRuns } from '../stage-runs.ts';

/** How often a script showed the failure, and what it printed then. */
export interface ScriptRuns extends StagedRuns {
  readonly printed?: string | undefined;
}

/** Whether a script has shown the failure: what can't even be loaded ends with 1 as well. */
const isShown = (exitCode: number | undefined, printed = '') =>
  exitCode === 1 && /^promised: /m.test(printed);

/** Time that a run of a script may take at most: real time is slower than virtual time, and a busy machine still more. */
const limitOf = (nanos: Nanos) => 60_000 + (3 * nanos) / 1e6;

/** Runs a script one time after another, as others will. */
export async function runScript(
  file: string,
  times: number,
  nanos: Nanos,
  { signal, onRun }: { readonly signal: AbortSignal; readonly onRun: (so: ScriptRuns) => void },
): Promise<ScriptRuns> {
  let so: ScriptRuns = { runs: 0, shown: 0, others: 0, open: 0 };
  while (so.runs < times && !signal.aborted) {
    const { exitCode, all, isLate } = await runOnce(file, limitOf(nanos), signal);
    if (signal.aborted) break;
    so = { ...so, runs: so.runs + 1 };
    if (isShown(exitCode, all)) so = { ...so, shown: so.shown + 1, printed: so.printed ?? all };
    else if (exitCode !== 0)
      so = { ...so, open: so.open + 1, problem: so.problem ?? (isLate ? 'it took too long' : all) };
    onRun(so);
  }
  return so;
}

/** Runs a script to its end, or for `most` ms. Ends it with the programs that it has started: they would go on, and hold its output open. */
async function runOnce(file: string, most: number, signal: AbortSignal) {
  // Here the folder of its programs is made, which it leaves behind.
  const folder = mkdtempSync(join(tmpdir(), 'momus-script-'));
  const script = execa(process.execPath, [resolve(file)], {
    ...{ reject: false, all: true, stdin: 'ignore', detached: true, env: { TMPDIR: folder, TEMP: folder } },
  });
  const end = () => {
    try {
      process.kill(-script.pid!, 'SIGKILL');
    } catch (error) {
      // macOS gives EPERM for a group that has nothing but zombies left.
      if (!['ESRCH', 'EPERM'].includes((error as NodeJS.ErrnoException).code!)) throw error;
    }
  };
  let isLate = false;
  const timer = setTimeout(() => {
    isLate = true;
    end();
  }, most);
  const stopListening = onAbort(signal, end);
  process.on('exit', end);
  const { exitCode, all } = await script;
  clearTimeout(timer);
  stopListening();
  process.off('exit', end);
  removeTree(folder);
  return { exitCode, all, isLate };
}
