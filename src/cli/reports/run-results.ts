import { printable } from '../../../histories/text/printable.ts';
import { UsageError } from '../../core/errors/usage-error.ts';
import { isRejection } from '../../core/spec/blind-spots.ts';
import { counted, stoppedAfter } from '../../core/text/counts.ts';
import { type SiteVisits, trialsByKind } from '../../core/world/sites.ts';
import { type Result, worstExitCode } from '../../findings/gate.ts';
import { wrap } from '../../report/layout.ts';
import { serversText } from '../../report/servers.ts';
import type { RunResult } from '../../run/pool/run-task.ts';
import { isUnconfirmed } from '../../run/snapshots/confirm.ts';
import type { Store } from '../../store/store.ts';
import { missingLogsIn } from '../../worlds/servers/kept-logs.ts';
import { jsonOutput } from '../terminal/json-output.ts';
import type { Terminal } from '../terminal/terminal.ts';
import type { RunDescriptions } from './many-runs.ts';

/** Prints a line of JSON for each run that started: its record and all verdicts. */
export function printJson(
  results: readonly RunResult[],
  { record, tested }: RunDescriptions,
  terminal: Terminal,
): void {
  for (const result of results) {
    const line =
      result.state === 'judged'
        ? {
            ...record(result),
            verdicts: result.outcome.verdicts,
            searched: result.searched,
            sites: result.sites && trialsBySite(result.sites),
          }
        : { ...result, tested: tested(result) };
    terminal.out(jsonOutput(line));
  }
}

function trialsBySite(visits: SiteVisits): Record<string, Record<string, number>> {
  return Object.fromEntries(visits.map(({ site, trials }) => [site.name, trialsByKind(trials)]));
}

/** Prints the servers that ran, without duplicates. */
export function showServers(results: readonly RunResult[], { out, paint, width }: Terminal): void {
  const text = serversText(
    results.map((result) => (result.state === 'judged' ? result.outcome.servers : {})),
  );
  if (text !== undefined) out(paint.dim(wrap(text, width, '  ')));
}

/** Formats the message that says how many runs finished before the user stopped the rest. */
export function endOfStopped(results: readonly RunResult[], requested: number): string {
  return stoppedAfter(results.filter(({ state }) => state !== 'stopped').length, requested, 'run');
}

/**
 * If no run got a verdict, throws the first usage or disk error. Otherwise throws nothing, so that the error does not
 * hide the verdicts.
 */
export function throwIfOnlyUsageErrors(results: readonly RunResult[]): void {
  if (results.some(({ state }) => state === 'judged')) return;
  for (const result of results)
    if (result.state === 'crashed' && (result.blame === 'user' || result.blame === 'disk'))
      throw new UsageError(result.error.split('\n'));
}

/** Stores the batch's failure rate with each failed run. After a fix, `momus replay` compares against that rate. */
export function noteRates(results: readonly RunResult[], store: Store): void {
  const judged = results.filter((result) => result.state === 'judged');
  const failures = judged.filter(({ outcome }) => outcome.valid === false);
  const rate = { failed: failures.length, runs: judged.length };
  for (const { run } of failures) if (run !== undefined) unlessFull(() => store.noteRate(run, rate));
}

/** Stores the rejections that `acrossRuns` has added, so that `check` and `show` give the verdict of the test. */
export function noteRejections(results: readonly RunResult[], store: Store): void {
  for (const { run, outcome } of results.filter((result) => result.state === 'judged'))
    if (run !== undefined && outcome.verdicts.some(isRejection))
      unlessFull(() => store.noteVerdict(run, outcome));
}

/** If the disk is full, the note is lost, but the command still reports the verdict. */
function unlessFull(note: () => void): void {
  try {
    note();
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
  }
}

/** Warns of runs that could not be stored, with the reason for the first. Their verdicts still count. */
export function warnOfLostRecords(results: readonly RunResult[], terminal: Terminal): void {
  const lost = results.flatMap((result) =>
    result.state === 'judged' && result.notKept ? [result.notKept] : [],
  );
  if (lost[0] === undefined) return;
  const count = counted(lost.length, 'run');
  terminal.err(terminal.paintErr.yellow(`${count} could not be stored, but the verdict stands: ${lost[0]}`));
}

/** Warns of the paths in `logs(node)` that did not exist, for the first stored run that has any. */
export function warnOfMissingLogs(
  results: readonly RunResult[],
  store: Store,
  { err, paintErr }: Terminal,
): void {
  const missing = results
    .values()
    .flatMap((result) =>
      result.state === 'judged' && result.run ? [missingLogsIn(store.folderOf(result.run))] : [],
    )
    .find((lines) => lines.length > 0);
  for (const line of missing ?? []) err(paintErr.yellow(printable(line)));
}

export function exitCodeOfRuns(results: readonly RunResult[]): number {
  return worstExitCode(results.flatMap(resultsOf));
}

/** A stopped run has no result, so it neither passes nor fails. */
export function resultsOf(result: RunResult): Result[] {
  if (result.state !== 'judged')
    return result.state === 'stopped' ? [] : [result.blame === 'user' ? 'usage' : 'crash'];
  const { outcome } = result;
  return [
    isUnconfirmed(outcome) || outcome.valid === 'unknown' ? 'unknown' : outcome.valid ? 'valid' : 'invalid',
  ];
}
