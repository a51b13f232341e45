import { formatFullReport } from '../../report/judged-run.ts';
import { sentences } from '../../report/judgement.ts';
import { storedRecord } from '../../run/stored-runs/stored-record.ts';
import { Store } from '../../store/store.ts';
import { exitCode } from '../exit-codes.ts';
import type { ShowFlags } from '../flags/flags.ts';
import { jsonOutput } from '../terminal/json-output.ts';
import type { Terminal } from '../terminal/terminal.ts';

/** `momus show`: prints a stored run's verdict and counterexample. Returns the exit code of the verdict. */
export async function show(run: string | undefined, flags: ShowFlags, terminal: Terminal): Promise<number> {
  const store = new Store(flags.store);
  const record = await storedRecord(store, run ?? store.newest(), terminal.momus);
  if (flags.json) terminal.out(jsonOutput(record, 2));
  else
    terminal.out(`${terminal.paint.bold(sentences(record.tested))}\n\n${formatFullReport(record, terminal)}`);
  return exitCode(record.valid);
}
