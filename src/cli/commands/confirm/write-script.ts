import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { type ResolvedSpec, resolveSpec } from '../../../core/spec/resolve.ts';
import { grouped } from '../../../core/text/counts.ts';
import {
  FIRST_LINE,
  plainScript,
  type ScriptedRun,
  scriptableTest,
} from '../../../debug/confirm/script/plain-script.ts';
import { runScript, type ScriptRuns } from '../../../debug/confirm/script/run-script.ts';
import { throwUnscriptable } from '../../../debug/confirm/script/unscriptable.ts';
import { EXIT } from '../../../findings/exit-codes.ts';
import { firstFailureOf } from '../../../findings/failure.ts';
import { wrap } from '../../../report/layout.ts';
import { runJudgedInThread } from '../../../run/judging/judge-in-thread.ts';
import type { RunPool } from '../../../run/pool/run-pool.ts';
import { registryWith } from '../../../run/user-files/registry-with.ts';
import { shrinkFunctionTest } from '../../../search/shrink/shrink-function-test.ts';
import { isFile } from '../../../store/plain-file.ts';
import type { ConfirmFlags } from '../../flags/flags.ts';
import { poolOf } from '../../flags/threads.ts';
import { withWriteErrors } from '../../reports/report-file.ts';
import { jsonOutput } from '../../terminal/json-output.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { withPool } from '../../terminal/with-pool.ts';
import { type Failed, progressOf, sentencesOf } from './staged.ts';

/** Writes a script that reproduces a failure without Momus, then runs it to verify that it does. Returns the exit code. */
export async function writeScript(
  run: string,
  failed: Failed,
  times: number,
  { script: file = '', ...flags }: ConfirmFlags,
  terminal: Terminal,
): Promise<number> {
  // Validate the path before the slow search.
  if (!existsSync(dirname(file))) throw new UsageError(`--script: there is no directory ${dirname(file)}`);
  if (existsSync(file) && !(isFile(file) && readFileSync(file, 'utf8').startsWith(FIRST_LINE)))
    throw new UsageError(`--script: ${file} exists, and was not written by momus confirm; name another file`);
  const pool = poolOf(undefined);
  const stopping = new AbortController();
  let latestTally: ScriptRuns | undefined;
  const progress = () =>
    latestTally === undefined
      ? `looking for the smallest run: ${grouped(pool.runsDone)} tried`
      : progressOf(latestTally, times);
  const stop = async () => {
    stopping.abort();
    await pool.stop();
  };
  const perform = async (): Promise<ScriptRuns> => {
    const smallest = await smallestOf(failed, pool);
    if (stopping.signal.aborted) return { runs: 0, shown: 0, others: 0, open: 0 };
    const text = plainScript(smallest, basename(file));
    const write = (rate: string) =>
      withWriteErrors('--script', file, () => writeFileSync(file, text.replace(/(?<=happens)$/m, rate)));
    write('');
    latestTally = { runs: 0, shown: 0, others: 0, open: 0 };
    const tally = await runScript(file, times, smallest.nanos, {
      signal: stopping.signal,
      onRun: (tally) => void (latestTally = tally),
    });
    // Put the failure rate in the script's header, so that readers know how often to try.
    if (tally.shown > 0)
      write(`, as in ${tally.shown} of ${tally.runs} runs on Node ${process.versions.node}`);
    return tally;
  };
  const { result: tally, interrupted } = await withPool(pool, progress, terminal, perform, stop);
  if (interrupted) return EXIT.interrupted;

  const { out, paint, width } = terminal;
  const { printed, ...counts } = tally;
  const { kind } = firstFailureOf(failed.outcome);
  if (flags.json) out(jsonOutput({ run, kind, ...counts, script: file, printed }));
  else {
    const [headline, ...details] = sentencesOf(tally, kind, `of ${file}`);
    out([paint.bold(wrap(headline!, width)), ...details].join('\n'));
    if (printed !== undefined) out(`\n${printed.trim()}`);
    out(`\n  ${paint.dim('written to')}  ${file}`);
  }
  return tally.shown > 0 ? EXIT.invalid : EXIT.unknown;
}

/** Shrinks the run, so that the script contains only what the failure needs. */
async function smallestOf(
  { resolved, outcome, ...performed }: Failed,
  pool: RunPool,
): Promise<ScriptedRun & { readonly nanos: number }> {
  if (resolved.kind !== 'function')
    throwUnscriptable('its system runs in Momus itself; only a function test starts programs');
  // Fail before the slow search if the test cannot become a script.
  scriptableTest(resolved);
  const failure = firstFailureOf(outcome);
  const isAlreadyShrunk = resolved.spec.script !== undefined;
  const { faults = [] } = performed;
  if (isAlreadyShrunk) return { test: resolved, failure, performed, nanos: outcome.counts.nanos ?? 0 };
  const { spec } = await shrinkFunctionTest(outcome, faults, { pool, onStep: () => {} });
  const test = resolveSpec(spec, await registryWith(spec)) as Extract<ResolvedSpec, { kind: 'function' }>;
  const { outcome: shrunkOutcome, ...smallest } = await runJudgedInThread(test);
  return { test, failure, performed: smallest, nanos: shrunkOutcome.counts.nanos ?? 0 };
}
