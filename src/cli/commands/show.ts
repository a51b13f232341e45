import { callLines } from '../../../checkers/serial/report/report-lines.ts';
import { UsageError } from '../../core/errors/usage-error.ts';
import { printable } from '../../core/text/in-quotes.ts';
import { exitCode } from '../../findings/exit-codes.ts';
import { formatFullReport } from '../../report/judged-run.ts';
import { sentences } from '../../report/judgement.ts';
import type { RunRecord } from '../../report/record/record.ts';
import { storedTrial } from '../../run/page/shown-trial.ts';
import { storedRecord } from '../../run/stored-runs/stored-record.ts';
import { Store } from '../../store/store.ts';
import type { ShowFlags } from '../flags/flags.ts';
import { jsonOutput } from '../terminal/json-output.ts';
import type { Terminal } from '../terminal/terminal.ts';

/** `momus show`: prints a stored run's verdict and counterexample. Returns the exit code of the verdict. */
export async function show(run: string | undefined, flags: ShowFlags, terminal: Terminal): Promise<number> {
  const store = new Store(flags.store);
  const record = await storedRecord(store, run ?? store.newest(), terminal.momus);
  if (flags.calls) terminal.out(await allCalls(record, flags, terminal));
  else if (flags.json) terminal.out(jsonOutput(record, 2));
  else
    terminal.out(`${terminal.paint.bold(sentences(record.tested))}\n\n${formatFullReport(record, terminal)}`);
  return exitCode(record.valid);
}

async function allCalls({ folder }: RunRecord, { json }: ShowFlags, { momus }: Terminal): Promise<string> {
  const { report } = (await storedTrial(folder!, momus)) ?? {};
  if (report === undefined)
    throw new UsageError('--calls: this run is not a race or an interruption that --interleave has found');
  const { calls, callCount } = report;
  if (json) return jsonOutput(calls, 2);
  const omitted = callCount - calls.length;
  const rest =
    omitted > 0 ? [`${omitted} further calls, such as late reads, are only in ${folder}/history.jsonl`] : [];
  return [...callLines(calls, Number.POSITIVE_INFINITY), ...rest].map(printable).join('\n');
}
