import { join } from 'node:path';
import { UsageError } from '../../core/errors/usage-error.ts';
import { intolerable } from '../../core/spec/blind-spots.ts';
import type { Campaign, Guidance } from '../../core/spec/campaign/campaign.ts';
import { readCampaignFile } from '../../core/spec/campaign/campaign-file.ts';
import { formatSeeds } from '../../core/spec/campaign/seed-plan.ts';
import { plainSpec } from '../../core/spec/file/format.ts';
import { withStrictMode } from '../../core/spec/resolve.ts';
import { counted, grouped } from '../../core/text/counts.ts';
import { MILLISECOND, parseDuration } from '../../core/world/nanos.ts';
import type { Seed } from '../../core/world/random.ts';
import type { Pointer } from '../../report/judged-run.ts';
import { wrap } from '../../report/layout.ts';
import { blindSpotFields } from '../../report/record/judged.ts';
import type { Style } from '../../report/style.ts';
import { builtInCampaign } from '../../run/campaign/built-in.ts';
import type { Executor } from '../../run/campaign/chunk.ts';
import type { Finding } from '../../run/campaign/findings/findings.ts';
import { NATIVE } from '../../run/campaign/general/families.ts';
import { localExecutor } from '../../run/campaign/local-executor.ts';
import { queueExecutor } from '../../run/campaign/queue/queue-executor.ts';
import { CampaignRun, type Ending } from '../../run/campaign/run-campaign.ts';
import { registry } from '../../run/registry.ts';
import { registryWithAll } from '../../run/user-files/registry-with.ts';
import { isFile } from '../../store/plain-file.ts';
import { REPORT_FILE } from '../../store/run-folder.ts';
import { Store } from '../../store/store.ts';
import { EXIT } from '../exit-codes.ts';
import type { CampaignFlags } from '../flags/flags.ts';
import {
  namesServer,
  readGeneralCampaign,
  rejectMistypedServer,
  rejectServerFlags,
} from '../flags/general-campaign.ts';
import { knownFindingsOf, updateKnownFindings } from '../flags/known-findings.ts';
import { readCount } from '../flags/read-count.ts';
import { poolFor } from '../flags/threads.ts';
import { apiCoverageOf, apiCoverageReport } from '../reports/api-coverage.ts';
import { drawFields } from '../reports/campaign-draws.ts';
import { formatCoarseDuration, liveView, progressLine, rateText } from '../reports/campaign-progress.ts';
import { asExpected, campaignReport, cellName } from '../reports/campaign-report.ts';
import {
  type Failure,
  type PageOptions,
  REPLAY_OVERTIME,
  writeFailurePages,
} from '../reports/failure-pages.ts';
import {
  type FindingReport,
  findingName,
  isCertain,
  isFailing,
  MAX_FINDINGS,
  needsOf,
  originOf,
} from '../reports/finding-list.ts';
import { findingSuite } from '../reports/finding-suite.ts';
import { nativePointers, nativeReport } from '../reports/native-runs.ts';
import { siteCoverageReport } from '../reports/site-coverage.ts';
import { writeReports } from '../reports/write-reports.ts';
import { interruptible } from '../terminal/interrupt.ts';
import { jsonOutput } from '../terminal/json-output.ts';
import { withLiveView } from '../terminal/live-view.ts';
import type { Terminal } from '../terminal/terminal.ts';
import { replayOf } from './replay/replay-of.ts';

/** The built-in campaign must find every seeded bug within this many seeds. */
const SEEDS_PER_BUG = 200;

/** `momus campaign`: runs many tests and reports. Returns the exit code. */
export async function campaign(
  file: string | undefined,
  flags: CampaignFlags,
  terminal: Terminal,
): Promise<number> {
  const declared = await readCampaign(file, flags);
  const cells = declared.cells.map((cell) => {
    if (!flags.strict) return cell;
    const { resolved, draw } = cell;
    return {
      ...cell,
      resolved: withStrictMode(resolved),
      draw: draw && ((seed: Seed, guidance?: Guidance) => withStrictMode(draw(seed, guidance))),
    };
  });
  const budget = flags.budget === undefined ? {} : { time: parseDuration(flags.budget, '--budget') };
  const planned = { ...declared, cells, stop: { ...declared.stop, ...budget } };
  const knownFindings = knownFindingsOf(flags, planned);
  const store = new Store(flags.store);
  store.prepare();
  const executor = await executorOf(flags, planned);
  const run = new CampaignRun(planned, store, flags.fresh ?? false, knownFindings);
  if (!flags.json) terminal.out(`${wrap(intro(run, executor), terminal.width)}\n`);
  const ending = await runWithLiveView(run, executor, terminal).finally(() => executor.close());
  const isInterrupted = ending === 'interrupted';
  const writePages = (options: PageOptions) =>
    flags.report &&
    writeFailurePages(
      unexpectedFailures(run),
      store,
      { ...options, json: flags.json, most: MAX_FINDINGS },
      terminal,
    );
  // A page needs a replay, for which the summary must not wait once the time is up.
  const isOutOfTime = run.elapsed * MILLISECOND >= (planned.stop.time ?? Number.POSITIVE_INFINITY);
  if (!isInterrupted && !isOutOfTime) await writePages({ isQuiet: true });
  const report = findingReport(run, store, terminal);
  if (flags.json) printJson(run, report, terminal);
  else
    terminal.out(
      [
        campaignReport(run, report, terminal, isInterrupted),
        ...nativeReport(run.tally.native, terminal),
        ...apiCoverageReport(run.tally, terminal),
        ...siteCoverageReport(run, terminal),
        conclusion(run, ending, terminal),
      ].join('\n\n'),
    );
  printUsageErrors(run, terminal);
  if (planned.expect === 'valid') {
    const alertFile =
      [file, flags.known, flags.updateKnown].find((path) => path !== undefined && isFile(path)) ?? file!;
    const seconds = run.elapsed / 1e3;
    const unreached = uncoveredTests(run);
    writeReports(
      findingSuite(report, {
        name: planned.name,
        file: alertFile,
        seconds,
        isInterrupted,
        unreached,
        untested: untestedIn(run),
      }),
      flags,
      terminal,
    );
  }
  if (flags.updateKnown !== undefined) {
    const added = updateKnownFindings(flags.updateKnown, report.findings);
    terminal.err(`added ${counted(added, 'finding')} to ${flags.updateKnown}`);
  }
  if (!isInterrupted && isOutOfTime) await writePages({ replayTime: REPLAY_OVERTIME });
  return isInterrupted ? EXIT.interrupted : exitCode(run, flags.updateKnown !== undefined);
}

/** Creates the executor for the runs: local threads, or the workers of a queue. */
async function executorOf({ queue, threads }: CampaignFlags, { name, cells }: Campaign): Promise<Executor> {
  if (queue === undefined) {
    const specs = cells.map(({ resolved }) => resolved.spec);
    return localExecutor(poolFor(specs, threads));
  }
  if (threads !== undefined)
    throw new UsageError(
      '--threads: cannot be combined with --queue; pass --threads to each momus worker instead',
    );
  return queueExecutor(queue, name);
}

async function readCampaign(file: string | undefined, flags: CampaignFlags): Promise<Campaign> {
  if (file !== undefined && namesServer(file)) return readGeneralCampaign(file, flags);
  if (file !== undefined) rejectMistypedServer(file);
  rejectServerFlags(flags);
  if (file !== undefined) {
    if (flags.seeds !== undefined)
      throw new UsageError('--seeds: a campaign file sets its own seeds; edit seeds in the file instead');
    return readCampaignFile(file, registryWithAll);
  }
  const report = (['junit', 'sarif', 'budget'] as const).find((name) => flags[name] !== undefined);
  if (report !== undefined) throw new UsageError(`--${report} needs a campaign file or a server`);
  const seedsPerTest = readCount(flags.seeds ?? '5', '--seeds');
  return builtInCampaign(registry, { right: seedsPerTest, bug: SEEDS_PER_BUG });
}

/** Runs the campaign with a live progress view. Ctrl-C ends it early. */
async function runWithLiveView(run: CampaignRun, executor: Executor, terminal: Terminal): Promise<Ending> {
  const view = {
    lines: (style: Style) => liveView(run, executor.where, style),
    line: () => progressLine(run, executor.where),
  };
  return withLiveView(view, terminal, async (printAbove) => {
    const stop = async () => {
      run.interrupt();
      await executor.stop();
    };
    const onFinding = (finding: Finding) => {
      // Seeded bugs are expected to fail.
      if (run.campaign.expect !== 'valid') return;
      const needs = finding.isReduced ? `; ${needsOf(finding).flat().join(' ')}` : '';
      const text = `${findingName(finding, terminal.width)}, ${originOf(finding)}${needs}`;
      printAbove(
        finding.status === 'new'
          ? terminal.paintErr.red(`✗ ${text}`)
          : terminal.paintErr.yellow(`! documented: ${text}`),
      );
    };
    const { result } = await interruptible(stop, { ...terminal, err: printAbove }, () =>
      run.perform(executor, { onFinding }),
    );
    return result;
  });
}

function intro(
  { campaign: { cells, name, expect }, resumed, otherBuild, cells: tests }: CampaignRun,
  { where }: Executor,
): string {
  const scope =
    expect === 'bugs-found'
      ? 'every bug must be found, and correct systems must pass'
      : `seeds ${formatSeeds(cells[0]!.seeds)}`;
  const exploredNote = cells.some(({ explored }) => explored) ? ', explored' : '';
  const lines = [`campaign ${name}: ${counted(tests.size, 'test')} on ${where}, ${scope}${exploredNote}`];
  if (resumed > 0) lines.push(`resuming after ${counted(resumed, 'run')} (--fresh starts over)`);
  if (otherBuild !== undefined)
    lines.push(`starting over: the interrupted campaign ran on another build of Momus, ${otherBuild}`);
  return lines.join('\n');
}

const ENDINGS: Readonly<Record<Ending, string>> = {
  seeds: '',
  failures: 'stopped at the limit on failures',
  distinct: 'stopped at the limit on findings',
  runs: 'stopped at the limit on runs',
  time: 'stopped at the time limit',
  interrupted: 'interrupted; run the same command to resume',
};

function conclusion(run: CampaignRun, ending: Ending, { paint, width }: Terminal): string {
  const { total } = run.tally;
  const rate = (total.runs - run.resumed) / (run.elapsedNow / 1e3);
  const workSummary =
    `${counted(total.operations, 'operation')}, ${counted(total.faults, 'fault')}, ` +
    `${formatCoarseDuration(total.nanos)} simulated, ${rateText(rate)}`;
  const lines = [wrap(verdict(run, ending, paint), width), paint.dim(wrap(workSummary, width, '  '))];
  if (ENDINGS[ending] !== '') lines.push(`  ${paint.yellow(ENDINGS[ending])}`);
  for (const { cell, seed, trial } of run.stopped.all) {
    const name = `${cellName(run.cells.get(cell)!.resolved)} seed ${seed}${trial === undefined ? '' : `, trial ${trial}`}`;
    lines.push(paint.dim(wrap(`stopped without a verdict: ${name}`, width, '  ')));
  }
  if (run.known !== undefined) {
    const newCount = run.tally.findings.all.filter(({ status }) => status === 'new').length;
    lines.splice(
      1,
      0,
      newCount === 0
        ? paint.green('✓ no new finding')
        : paint.red.bold(`✗ ${counted(newCount, 'new finding')}`),
    );
  }
  const neverRan = [...run.tally.cells.values()].filter(({ runs }) => runs === 0).length;
  const uncovered = uncoveredTests(run);
  const mode = [...run.cells.values()].some(({ resolved }) => resolved.spec.strict) ? ' in strict mode' : '';
  if (uncovered > 0)
    lines.push(`  ${paint.yellow(`? unknown${mode}: ${counted(uncovered, 'test')} with blind spots`)}`);
  if (neverRan > 0)
    lines.push(
      `  ${paint.yellow(`${untestedIn(run) > 0 && ending !== 'interrupted' ? '? unknown in strict mode: ' : ''}${grouped(neverRan)} of ${counted(run.cells.size, 'test')} never ran`)}`,
    );
  return lines.join('\n');
}

function verdict(
  { campaign: planned, cells, tally }: CampaignRun,
  ending: Ending,
  paint: Terminal['paint'],
): string {
  const runs = counted(tally.total.runs, 'run');
  if (planned.expect === 'valid') {
    const { invalid, crashed, unknown, valid, failedProbes } = tally.total;
    const tallies = [
      invalid > 0 ? paint.red.bold(`✗ ${grouped(invalid)} invalid`) : '',
      crashed > 0 ? paint.red.bold(`✗ ${grouped(crashed)} crashed`) : '',
      unknown > 0 ? paint.yellow(`? ${grouped(unknown)} unknown`) : '',
      paint.green(`✓ ${grouped(valid)} valid`),
    ];
    const probes = paint.red.bold(`✗ ${counted(failedProbes, 'failover probe')} failed`);
    return `${runs}: ${tallies.filter((text) => text !== '').join(', ')}${failedProbes > 0 ? `; ${probes}` : ''}`;
  }
  const judged = [...cells].map(([id, cell]) => ({
    bug: cell.resolved.spec.bugs.length > 0,
    good: asExpected(cell.resolved.spec, tally.cells.get(id)!, planned),
  }));
  const [bugs, correct] = [judged.filter(({ bug }) => bug), judged.filter(({ bug }) => !bug)];
  const countExpected = (tests: typeof judged) => tests.filter((test) => test.good).length;
  const text =
    `${countExpected(bugs)} of ${counted(bugs.length, 'bug')} found, ` +
    `${countExpected(correct)} of ${counted(correct.length, 'test')} of correct systems passed, in ${runs}`;
  if (ending === 'interrupted') return text;
  return countExpected(judged) === judged.length ? paint.green(`✓ ${text}`) : paint.red(`✗ ${text}`);
}

function findingReport(
  { cells, tally, known: knownFindings, subjects }: CampaignRun,
  store: Store,
  terminal: Terminal,
): FindingReport {
  const pointersOf = (finding: Finding): Pointer[] => {
    const { smallest: run, fastest } = finding;
    const { seed, cell, native } = fastest;
    const { resolved, draw } = cells.get(cell)!;
    const page = run === undefined ? undefined : join(store.folderOf(run), REPORT_FILE);
    return [
      ...(native?.notReproduced !== undefined && run === fastest.run
        ? []
        : [['replay', replayOf({ seed, run }, draw?.(seed) ?? resolved, store, terminal)] as const]),
      ...nativePointers(finding, tally.native, store),
      ...(page !== undefined && isFile(page) ? [['report', page] as const] : []),
    ];
  };
  const unseen = tally.findings.unseen(new Set(subjects));
  return {
    findings: tally.findings.all,
    unseen,
    hasKnown: knownFindings !== undefined,
    runs: tally.total.runs,
    pointersOf,
  };
}

/**
 * Returns the smallest run of each violation that fails the campaign. Violations of seeded bugs are expected, so they
 * are omitted.
 */
function unexpectedFailures({ campaign: planned, tally, known: knownFindings }: CampaignRun): Failure[] {
  if (planned.expect !== 'valid') return [];
  return tally.findings.all
    .filter((finding) => finding.valid === false && isFailing(finding, knownFindings !== undefined))
    .flatMap(({ smallest: run }) => (run === undefined ? [] : [{ run, kind: run }]));
}

/** Prints the full text of usage errors, because the report has no room for it. */
function printUsageErrors({ tally }: CampaignRun, terminal: Terminal): void {
  for (const { fastest } of tally.findings.all)
    if (fastest.mistake) terminal.err(`${terminal.paintErr.red('momus:')} ${fastest.kinds?.[0]}`);
}

/**
 * Returns the exit code of the worst result, in the order: invalid, crash, usage error, unknown, valid. A campaign with
 * seeded bugs passes only if it finds them all.
 */
function exitCode(
  { campaign: planned, cells, tally, known: knownFindings }: CampaignRun,
  isUpdated: boolean,
): number {
  if (planned.expect === 'bugs-found') {
    const isExpected = [...cells].every(([id, { resolved }]) =>
      asExpected(resolved.spec, tally.cells.get(id)!, planned),
    );
    return isExpected ? EXIT.valid : EXIT.invalid;
  }
  const failing = tally.findings.all.filter(
    (finding) =>
      finding.valid === 'crashed' ||
      ((!isUpdated || finding.fastest.isUnconfirmed) && isFailing(finding, knownFindings !== undefined)),
  );
  if (failing.some(isCertain)) return EXIT.invalid;
  const crashes = failing.filter(({ valid }) => valid === 'crashed');
  if (crashes.length > 0) return crashes.every(({ fastest }) => fastest.mistake) ? EXIT.usage : EXIT.crash;
  return failing.length > 0 ||
    tally.total.runs === 0 ||
    untestedIn({ cells, tally }) > 0 ||
    uncoveredTests({ cells, tally }) > 0
    ? EXIT.unknown
    : EXIT.valid;
}

/** Counts the strict tests of a campaign file that have no run. Any other campaign may only sample its tests. */
function untestedIn({ cells, tally }: Pick<CampaignRun, 'cells' | 'tally'>): number {
  return [...cells].filter(
    ([id, { draw, resolved }]) =>
      resolved.spec.strict && draw === undefined && tally.cells.get(id)!.runs === 0,
  ).length;
}

/** Counts the tests that are `unknown` because no run covered a goal, gap, guarantee or capability. */
function uncoveredTests({ cells, tally }: Pick<CampaignRun, 'cells' | 'tally'>): number {
  return [...cells].filter(
    ([id, { resolved }]) =>
      intolerable(tally.cells.get(id)!.blindSpots.uncovered, resolved.spec).length > 0 ||
      tally.coverage.failsStrictMode(resolved.spec),
  ).length;
}

function printJson(
  { campaign: planned, cells, tally, sites, stopped }: CampaignRun,
  report: FindingReport,
  terminal: Terminal,
): void {
  for (const [id, cell] of cells) {
    const { kinds, blindSpots: spots, failedProbes, ...counts } = tally.cells.get(id)!;
    const stoppedSeeds = stopped.all.filter((run) => run.cell === id).map(({ seed }) => seed);
    const { seed: _, ...spec } = plainSpec(cell.resolved.spec);
    const isExpected = asExpected(cell.resolved.spec, tally.cells.get(id)!, planned);
    terminal.out(
      jsonOutput({
        cell: id,
        asExpected: isExpected,
        ...counts,
        ...(failedProbes > 0 && { failedProbes }),
        kinds: Object.fromEntries(kinds),
        ...blindSpotFields([...spots.all, ...tally.coverage.blindSpotsOf(cell.resolved.spec)]),
        guarantees: tally.coverage.guarantees.get(cell.resolved.spec.system),
        failover: cell.failover?.measured,
        struck: tally.coverage.struck.get(cell.resolved.spec.system),
        ...(spots.accepted.length > 0 && { acceptedBlindSpots: spots.accepted }),
        ...(spots.excusedExits.length > 0 && { excusedExits: spots.excusedExits }),
        ...(stoppedSeeds.length > 0 && { stoppedSeeds }),
        sites: sites.coverageOf(cell.resolved.spec),
        ...(cell.focuses?.has(NATIVE) && { native: tally.native.of(id) }),
        ...(cell.draw && drawFields(tally, planned.cells)),
        api: apiCoverageOf(tally, cell.resolved.spec.system),
        spec,
      }),
    );
  }
  for (const failure of report.findings) terminal.out(jsonOutput({ failure }));
  for (const unseen of report.unseen) terminal.out(jsonOutput({ unseen }));
}
