import { Chalk } from 'chalk';
import { UsageError } from '../../core/errors/usage-error.ts';
import { InvariantError } from '../../core/faults/invariant.ts';
import { strictly } from '../../core/spec/resolve.ts';
import { isSimulated } from '../../core/world/world.ts';
import { BLIND_SPOTS, blindSpotTexts } from '../../report/blind-spots.ts';
import { type CaseState, countOf, type Suite, type SuiteCase } from '../../report/formats/suite-case.ts';
import { caseLine, suiteTotals } from '../../report/formats/suite-text.ts';
import { columnAfter, nameText, wrap } from '../../report/layout.ts';
import { ofRun } from '../../report/record/commands.ts';
import { type RunRecord, recordOf } from '../../report/record/record.ts';
import { searchInPool } from '../../run/crash-points/in-pool.ts';
import { USUAL_LIMIT } from '../../run/crash-points/search.ts';
import { acrossRuns } from '../../run/judging/across-runs.ts';
import { describeError, isUsage } from '../../run/perform/describe-error.ts';
import { otherRuns, performExtraRuns } from '../../run/pool/other-runs.ts';
import type { RunPool } from '../../run/pool/run-pool.ts';
import type { JudgedRun } from '../../run/pool/run-task.ts';
import { savedSpecs } from '../../run/stored-runs/saved-specs.ts';
import { Store } from '../../store/store.ts';
import { EXIT } from '../exit-codes.ts';
import type { RegressFlags } from '../flags/flags.ts';
import { poolFor } from '../flags/threads.ts';
import { caseOf, NO_LONGER_FAILS, refusedCase, type TriedTest, type Wanted } from '../reports/regression.ts';
import { writeReports } from '../reports/write-reports.ts';
import { interruptible } from '../terminal/interrupt.ts';
import { jsonOutput } from '../terminal/json-output.ts';
import type { Terminal } from '../terminal/terminal.ts';
import { otherRunsAsked } from './replay/confirm.ts';
import { openSaved, type SavedTest } from './replay/open-spec.ts';

/** A saved spec, or why it can't be run. */
type Opened = { readonly file: string } & (SavedTest | { readonly mistake: string });

/** `momus regress`: runs every spec in a directory with its own seed and, if it now passes, with other seeds. Returns the exit code. */
export async function regress(dir: string, flags: RegressFlags, terminal: Terminal): Promise<number> {
  if (flags.known && flags.fixed) throw new UsageError('--known cannot be combined with --fixed');
  const wanted = flags.known ? 'fails' : 'passes';
  const opened = await Promise.all(savedSpecs(dir).map((file) => open(file, flags)));
  const store = new Store(flags.store);
  store.prepare();
  const specs = opened.flatMap((one) => ('resolved' in one ? [one.resolved.spec] : []));
  const pool = poolFor(specs, flags.threads);
  const column = columnAfter(opened.map(({ file }) => file));
  const style = { paint: new Chalk({ level: 0 }), width: terminal.width };
  const { result: cases, interrupted } = await interruptible(
    () => pool.stop(),
    terminal,
    async () => {
      // All run at once; each is printed as soon as it and those before it have ended.
      const running = opened.map((one) =>
        'resolved' in one ? perform(one, otherRunsAsked(flags.runs, one.resolved), pool, store) : undefined,
      );
      // All reject together when an assertion fails, but only the first is awaited.
      for (const one of running) one?.catch(() => {});
      const printed: SuiteCase[] = [];
      for (const [i, one] of opened.entries()) {
        const known =
          'mistake' in one
            ? refusedCase(one.file, one.mistake)
            : caseOf(one.file, (await running[i])!, wantedOf(one, wanted), {
                recordOf: recordFrom(one, store, terminal),
                style,
              });
        terminal.out(flags.json ? jsonOutput(known) : caseLine(known, column, terminal));
        printed.push(known);
      }
      return printed;
    },
  );
  await pool.close();
  const suite: Suite = { name: dir, cases };
  if (!flags.json) report(suite, terminal);
  writeReports(suite, flags, terminal);
  return interrupted ? EXIT.interrupted : worst(suite);
}

async function open(file: string, { strict }: RegressFlags): Promise<Opened> {
  try {
    const { resolved, past } = await openSaved(file);
    return { file, past, resolved: strict ? strictly(resolved) : resolved };
  } catch (error) {
    if (error instanceof InvariantError) throw error;
    return { file, mistake: isUsage(error) ? error.message : `${file}: ${describeError(error)}` };
  }
}

function wantedOf({ past: { anomalies } }: SavedTest, what: 'passes' | 'fails'): Wanted {
  if (what === 'passes') return { passes: true };
  return { passes: false, by: anomalies.length === 0 ? undefined : anomalies };
}

/** Runs a saved test. If it used to fail and now passes, also runs it under other seeds, since one pass proves little. */
async function perform(
  { resolved, past }: SavedTest,
  runs: number,
  pool: RunPool,
  store: Store,
): Promise<TriedTest> {
  const { spec } = resolved;
  const { crash, ...test } = spec;
  // Any change of the program renumbers its steps, so only a search finds the crash point again.
  if (crash?.state !== undefined)
    return {
      result: await searchInPool(
        { ...resolved, spec: test },
        { pool, store: store.folder, limit: USUAL_LIMIT },
      ),
    };
  const kept = { store: store.folder, keep: 'failures' } as const;
  const own = { spec, seeds: [spec.seed] };
  const [result] = await performExtraRuns([own], pool, kept);
  const passesNow = past.anomalies.length > 0 && result?.state === 'judged' && result.outcome.valid === true;
  if (!passesNow || runs === 0 || !isSimulated(spec.world))
    return { result: result && acrossRuns([result])[0] };
  const all = acrossRuns(await performExtraRuns([own, ...otherRuns(spec, past.faults, runs)], pool, kept));
  // Runs that the user stopped have no verdict.
  const ended = all.filter(({ state }) => state !== 'stopped');
  const again = ended.find(({ seed }) => seed === spec.seed);
  const repeats =
    again === undefined ||
    (again.state === 'judged' && again.outcome.fingerprint === result.outcome.fingerprint);
  const results = ended.filter((one) => one !== again);
  return { result, others: { results, asked: runs, repeats, before: past.rate } };
}

/** Builds the records of a saved test. The run with its own seed is replayed by file, and the others by id. */
function recordFrom(
  { file, resolved }: SavedTest & { readonly file: string },
  store: Store,
  { momus }: Terminal,
): (run: JudgedRun) => RunRecord {
  const replay = ofRun('replay', { momus, run: file });
  return ({ outcome, judged, run, seed }) => {
    const place = run === undefined ? {} : store.place(run);
    return recordOf(outcome, judged, {
      momus,
      ...place,
      ...(seed === resolved.spec.seed && { replay }),
    });
  };
}

/** Prints the details after the per-test lines: why tests failed, how to replay them, and the totals. */
function report(suite: Suite, terminal: Terminal): void {
  const { paint } = terminal;
  for (const { file, explanation } of explained(suite.cases))
    terminal.out(`\n${paint.bold(nameText(file))}\n${explanation.replace(/^(?=.)/gm, '  ')}`);
  const doubtful = suite.cases.filter(({ blindSpots }) => blindSpots !== undefined);
  if (doubtful.length > 0) terminal.out(`\n${paint.yellow(BLIND_SPOTS)}`);
  for (const one of doubtful)
    for (const spot of blindSpotTexts(one))
      terminal.out(wrap(paint.yellow(`! ${nameText(one.file)}: ${spot}`), terminal.width));
  for (const { file, remarks = [] } of suite.cases)
    for (const remark of remarks)
      terminal.out(wrap(paint.dim(`${nameText(file)}: ${remark}`), terminal.width));
  const failed = suite.cases.filter(({ state }) => state === 'failed');
  const gone = failed.filter(({ kind }) => kind === NO_LONGER_FAILS).map(({ file }) => file);
  if (failed.length > 0) terminal.out('');
  if (gone.length > 0)
    terminal.out(`no longer ${gone.length === 1 ? 'fails' : 'fail'}: ${gone.map(nameText).join(', ')}`);
  for (const { look = [] } of failed)
    for (const [name, what] of look) if (name !== 'kept in') terminal.out(`${paint.dim(name)}  ${what}`);
  terminal.out(`\n${suiteTotals(suite, terminal)}`);
}

/** The cases to explain: every file that could not be run, but only the first violation, as counterexamples are long. */
function explained(cases: readonly SuiteCase[]): SuiteCase[] {
  const ran = cases.filter(({ state, explanation }) => explanation !== '' && !NOT_RUN.has(state));
  return [...cases.filter(({ state }) => NOT_RUN.has(state)), ...ran.slice(0, 1)];
}

const NOT_RUN: ReadonlySet<CaseState> = new Set(['refused', 'crashed']);

/** The exit code of the worst result, in the order: failed, crashed, invalid file, unknown. */
function worst(suite: Suite): number {
  if (countOf(suite, 'failed') > 0) return EXIT.invalid;
  if (countOf(suite, 'crashed') > 0) return EXIT.crash;
  if (countOf(suite, 'refused') > 0) return EXIT.usage;
  return countOf(suite, 'unknown') > 0 ? EXIT.unknown : EXIT.valid;
}
