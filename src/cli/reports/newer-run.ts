import { newerRun } from '../../store/run-folder.ts';
import type { Store } from '../../store/store.ts';
import type { Terminal } from '../terminal/terminal.ts';

/** Warns if the same test and seed were later stored with a different history, because this ID still names the first run. */
export function warnOfNewerRun(store: Store, run: string, terminal: Terminal): void {
  const newer = newerRun(store.runs, run);
  if (newer !== undefined)
    terminal.err(
      terminal.paintErr.yellow(`${run} is an older run of this test and seed; the newest is ${newer}`),
    );
}
