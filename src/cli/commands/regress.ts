import { Chalk } from 'chalk';
import { printable } from '../../../histories/text/printable.ts';
import { UsageError } from '../../core/errors/usage-error.ts';
import { InvariantError } from '../../core/faults/invariant.ts';
import { withStrictMode } from '../../core/spec/resolve.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import type { Entry } from '../../findings/entry.ts';
import { EXIT } from '../../findings/exit-codes.ts';
import { type Result, worstExitCode } from '../../findings/gate.ts';
import { mayShareFinding } from '../../findings/symptom.ts';
import { blindSpotLines, blindSpotsInRecord, blindSpotText } from '../../report/blind-spots.ts';
import type { CaseState, Suite, SuiteCase } from '../../report/formats/suite-case.ts';
import { caseLine, suiteTotals } from '../../report/formats/suite-text.ts';
import { columnAfter, sanitizeName, wrap } from '../../report/layout.ts';
import { commandForRun } from '../../report/record/commands.ts';
import { type RunRecord, recordOf } from '../../report/record/record.ts';
import { describeError, isUserError } from '../../run/perform/describe-error.ts';
import type { JudgedRun } from '../../run/pool/run-task.ts';
import { savedSpecs } from '../../run/stored-runs/saved-specs.ts';
import { Driver } from '../../search/driver.ts';
import { localExecutor } from '../../search/executor/local-executor.ts';
import { type FindBugOptions, findBug } from '../../search/regress/find-bug.ts';
import { Store } from '../../store/store.ts';
import { readBudget } from '../flags/budget.ts';
import type { RegressFlags } from '../flags/flags.ts';
import { readKnownFindings } from '../flags/known-file.ts';
import { poolFor } from '../flags/threads.ts';
import { caseOf, NO_LONGER_FAILS, unrunnableCase } from '../reports/regression.ts';
import { writeReports } from '../reports/write-reports.ts';
import { interruptible } from '../terminal/interrupt.ts';
import { jsonOutput } from '../terminal/json-output.ts';
import { type PrintAbove, progressOf, withProgress } from '../terminal/progress.ts';
import type { Terminal } from '../terminal/terminal.ts';
import { readExtraRuns } from './replay/confirm.ts';
import { openSaved, type SavedTest } from './replay/open-spec.ts';
import { TestFindings } from './test/test-findings.ts';

/** A saved spec, or the reason why it cannot be run. */
type Opened = { readonly file: string } & (SavedTest | { readonly mistake: string });

/** `momus regress`: runs every spec in a directory and, if it now passes, searches for its bug. Returns the exit code. */
export async function regress(dir: string, flags: RegressFlags, terminal: Terminal): Promise<number> {
  if (flags.known && flags.fixed) throw new UsageError('--known cannot be combined with --fixed');
  const runs = readExtraRuns(flags.runs);
  const known = flags.knownFindings === undefined ? undefined : readKnownFindings(flags.knownFindings);
  const opened = await Promise.all(savedSpecs(dir).map((file) => open(file, flags)));
  const store = new Store(flags.store);
  store.prepare();
  const specs = opened.flatMap((test) => ('resolved' in test ? [test.resolved.spec] : []));
  const pool = poolFor(specs, flags.threads);
  const column = columnAfter(opened.map(({ file }) => file));
  const driver = new Driver(pool, {
    budget: flags.budget === undefined ? undefined : readBudget(flags.budget),
  });
  let planned = specs.length;
  const onPlan = (more: number): void => {
    planned += more;
  };
  const options = { driver, store, runs, known, onPlan, passes: !flags.known };
  const perform = async (printAbove: PrintAbove = (print) => print()) => {
    // All tests run concurrently. Each is printed as soon as it and all earlier tests have ended.
    const running = opened.map(async (test) =>
      'resolved' in test ? runSavedTest(test, options, terminal) : unrunnableCase(test.file, test.mistake),
    );
    // A failed internal assertion rejects all of these promises, but only the first is awaited. Avoid unhandled rejections.
    for (const test of running) test.catch(() => {});
    const printed: SuiteCase[] = [];
    for (const test of running) {
      const suiteCase = await test;
      printAbove(() =>
        terminal.out(flags.json ? jsonOutput(suiteCase) : caseLine(suiteCase, column, terminal)),
      );
      printed.push(suiteCase);
    }
    return printed;
  };
  const { result: cases, interrupted } = await interruptible(
    () => pool.stop(),
    terminal,
    () =>
      flags.json
        ? perform()
        : withProgress(
            progressOf(driver, () => planned),
            terminal,
            perform,
          ),
  );
  await pool.close();
  const suite: Suite = { name: dir, cases };
  if (!flags.json)
    report(
      suite,
      specs.some(({ strict }) => strict),
      terminal,
    );
  writeReports(suite, flags, terminal);
  return interrupted ? EXIT.interrupted : worstExitCode(cases.map(({ state }) => RESULTS[state]));
}

async function open(file: string, { strict }: RegressFlags): Promise<Opened> {
  try {
    const { resolved, past } = await openSaved(file);
    return { file, past, resolved: strict ? withStrictMode(resolved) : resolved };
  } catch (error) {
    if (error instanceof InvariantError) throw error;
    return { file, mistake: isUserError(error) ? error.message : `${file}: ${describeError(error)}` };
  }
}

interface TestOptions extends Omit<FindBugOptions, 'store' | 'tolerates'> {
  readonly store: Store;
  readonly known: readonly Entry[] | undefined;
  /** Whether the saved bugs should be fixed. */
  readonly passes: boolean;
}

/** Searches for the bug of a saved test. Each different violation becomes a remark with the ID of its finding. */
async function runSavedTest(
  test: SavedTest & { readonly file: string },
  { store, known, passes, ...options }: TestOptions,
  terminal: Terminal,
): Promise<SuiteCase> {
  const { file, resolved, past } = test;
  const findings = new TestFindings(known);
  const tolerates = async (run: JudgedRun): Promise<boolean> => {
    await findings.add({ resolved, results: [run] }, store);
    await findings.decide(store, localExecutor(options.driver.pool));
    return findings.isKnown(run);
  };
  const search = await findBug(resolved, past, { ...options, store: store.folder, tolerates });
  const style = { paint: new Chalk({ level: 0 }), width: terminal.width };
  const result = caseOf(
    file,
    search,
    { passes, bug: past },
    { recordOf: recordFrom(test, store, terminal), style },
  );
  const others = findings.all.map((finding) => {
    const status = findings.isAccepted(finding) ? 'known' : 'new';
    const { run } = findings.runOf(finding);
    const isRelated = past.anomalies.some((kind) => mayShareFinding(finding.symptom, kind));
    return printable(
      `${isRelated ? 'another anomaly, possibly of the saved bug' : 'not the saved bug'}: ${status} finding ${finding.id}, ${findings.nameOf(finding)}${run ? `; stored as ${run}` : ''}`,
    );
  });
  return others.length === 0 ? result : { ...result, remarks: [...(result.remarks ?? []), ...others] };
}

/**
 * Returns a function that builds the run records of a saved test. The saved run itself is replayed from the file,
 * other runs by ID.
 */
function recordFrom(
  { file, resolved }: SavedTest & { readonly file: string },
  store: Store,
  { momus }: Terminal,
): (run: JudgedRun) => RunRecord {
  const replay = commandForRun('replay', { momus, run: file });
  const positionsOf = ({ script, crash, branch, steering, trial }: TestSpec): string =>
    JSON.stringify([script, crash, branch, steering, trial]);
  return ({ outcome, judged, run, seed }) => {
    const location = run === undefined ? {} : store.place(run);
    const hasMoved = run !== undefined && positionsOf(outcome.spec) !== positionsOf(resolved.spec);
    return recordOf(outcome, judged, {
      momus,
      ...location,
      ...(seed === resolved.spec.seed && !hasMoved && { replay }),
    });
  };
}

/** Prints the details after the per-test lines: why tests failed, how to replay them, and the totals. */
function report(suite: Suite, isStrict: boolean, terminal: Terminal): void {
  const { paint } = terminal;
  for (const { file, explanation } of casesToExplain(suite.cases))
    terminal.out(`\n${paint.bold(sanitizeName(file))}\n${explanation.replace(/^(?=.)/gm, '  ')}`);
  const spots = suite.cases.flatMap((one) =>
    blindSpotsInRecord(one).map((spot) => ({ ...spot, file: one.file })),
  );
  const lines = blindSpotLines(
    spots,
    (spot) => `! ${sanitizeName(spot.file)}: ${blindSpotText(spot)}`,
    isStrict,
  );
  if (lines.length > 0)
    terminal.out(`\n${lines.map((line) => wrap(paint.yellow(line), terminal.width)).join('\n')}`);
  for (const { file, remarks = [] } of suite.cases)
    for (const remark of remarks)
      terminal.out(wrap(paint.dim(`${sanitizeName(file)}: ${remark}`), terminal.width));
  const failed = suite.cases.filter(({ state }) => state === 'failed');
  const noLongerFailing = failed.filter(({ kind }) => kind === NO_LONGER_FAILS).map(({ file }) => file);
  if (failed.length > 0) terminal.out('');
  if (noLongerFailing.length > 0)
    terminal.out(
      `no longer ${noLongerFailing.length === 1 ? 'fails' : 'fail'}: ${noLongerFailing.map(sanitizeName).join(', ')}`,
    );
  for (const { look = [] } of failed)
    for (const [name, value] of look) if (name !== 'kept in') terminal.out(`${paint.dim(name)}  ${value}`);
  terminal.out(`\n${suiteTotals(suite, terminal)}`);
}

/**
 * Selects the cases to explain: every file that has no verdict, but only the first violation, because counterexamples
 * are long.
 */
function casesToExplain(cases: readonly SuiteCase[]): SuiteCase[] {
  const ran = cases.filter(({ state, explanation }) => explanation !== '' && !NO_VERDICT.has(state));
  return [...cases.filter(({ state }) => NO_VERDICT.has(state)), ...ran.slice(0, 1)];
}

const NO_VERDICT: ReadonlySet<CaseState> = new Set(['refused', 'crashed', 'unknown']);

const RESULTS: Readonly<Record<CaseState, Result>> = {
  failed: 'invalid',
  crashed: 'crash',
  refused: 'usage',
  unknown: 'unknown',
  stopped: 'unknown',
  passed: 'valid',
  known: 'valid',
};
