import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { onAbort } from '../../../core/runtime/on-abort.ts';
import { removeTree } from '../../../core/runtime/remove.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { StagedRuns } from '../stage-runs.ts';

/** How often a script reproduced the failure. `printed` is the output of the first reproduction. */
export interface ScriptRuns extends StagedRuns {
  readonly printed?: string | undefined;
}

/** Whether a script reproduced the failure. The output matters, because a script that fails to load also exits with 1. */
const isReproduced = (exitCode: number | undefined, printed = '') =>
  exitCode === 1 && /^promised: /m.test(printed);

/** The timeout of one script run, in ms. Real time is slower than virtual time, especially on a busy machine. */
const timeoutFor = (nanos: Nanos) => 60_000 + (3 * nanos) / 1e6;

/** Runs a script repeatedly, one run at a time. */
export async function runScript(
  file: string,
  times: number,
  nanos: Nanos,
  { signal, onRun }: { readonly signal: AbortSignal; readonly onRun: (tally: ScriptRuns) => void },
): Promise<ScriptRuns> {
  let tally: ScriptRuns = { runs: 0, shown: 0, others: 0, open: 0 };
  while (tally.runs < times && !signal.aborted) {
    const { exitCode, all, timedOut } = await runOnce(file, timeoutFor(nanos), signal);
    if (signal.aborted) break;
    tally = { ...tally, runs: tally.runs + 1 };
    if (isReproduced(exitCode, all))
      tally = { ...tally, shown: tally.shown + 1, printed: tally.printed ?? all };
    else if (exitCode !== 0)
      tally = {
        ...tally,
        open: tally.open + 1,
        problem: tally.problem ?? (timedOut ? 'it took too long' : all),
      };
    onRun(tally);
  }
  return tally;
}

/** Runs a script until it exits or times out. Kills its whole process group, as children would keep its output open. */
async function runOnce(file: string, timeoutMs: number, signal: AbortSignal) {
  // The script leaves its working directory behind, so give it a temporary directory that is removed afterwards.
  const folder = mkdtempSync(join(tmpdir(), 'momus-script-'));
  const script = execa(process.execPath, [resolve(file)], {
    reject: false,
    all: true,
    stdin: 'ignore',
    detached: true,
    env: { TMPDIR: folder, TEMP: folder },
  });
  const killGroup = () => {
    try {
      process.kill(-script.pid!, 'SIGKILL');
    } catch (error) {
      // macOS returns EPERM for a group that has only zombies left.
      if (!['ESRCH', 'EPERM'].includes((error as NodeJS.ErrnoException).code!)) throw error;
    }
  };
  let timedOut = false;
  const timer = setTimeout(() => {
    timedOut = true;
    killGroup();
  }, timeoutMs);
  const stopListening = onAbort(signal, killGroup);
  process.on('exit', killGroup);
  const { exitCode, all } = await script;
  clearTimeout(timer);
  stopListening();
  process.off('exit', killGroup);
  removeTree(folder);
  return { exitCode, all, timedOut };
}
