import { join } from 'node:path';
import { UsageError } from '../../core/errors/usage-error.ts';
import type { Campaign, Guidance } from '../../core/spec/campaign/campaign.ts';
import { readCampaignFile } from '../../core/spec/campaign/campaign-file.ts';
import { formatSeeds } from '../../core/spec/campaign/seed-plan.ts';
import { quoted } from '../../core/spec/quoted.ts';
import { withStrictMode } from '../../core/spec/resolve.ts';
import { counted } from '../../core/text/counts.ts';
import { parseDuration } from '../../core/world/nanos.ts';
import type { Seed } from '../../core/world/random.ts';
import type { Pointer } from '../../report/judged-run.ts';
import { wrap } from '../../report/layout.ts';
import type { Style } from '../../report/style.ts';
import { registry } from '../../run/registry.ts';
import { registryWithAll } from '../../run/user-files/registry-with.ts';
import { isPath } from '../../run/user-files/user-module.ts';
import { buildId } from '../../search/campaign/build.ts';
import { builtInCampaign } from '../../search/campaign/built-in.ts';
import type { Executor } from '../../search/campaign/chunk.ts';
import { localExecutor } from '../../search/campaign/local-executor.ts';
import { queueExecutor } from '../../search/campaign/queue/queue-executor.ts';
import { CampaignRun, type Ending } from '../../search/campaign/run-campaign.ts';
import type { Finding } from '../../search/findings/finding.ts';
import { isFile } from '../../store/plain-file.ts';
import { REPORT_FILE } from '../../store/run-folder.ts';
import { Store } from '../../store/store.ts';
import type { StoreError } from '../../store/store-error.ts';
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
import type { Extension } from '../reports/campaign-advice.ts';
import { printCampaignJson } from '../reports/campaign-json.ts';
import { exitCodeOf, hasUndecidedTest, uncoveredTests, untestedIn } from '../reports/campaign-outcome.ts';
import { liveView, progressLine } from '../reports/campaign-progress.ts';
import { campaignReport } from '../reports/campaign-report.ts';
import {
  type Failure,
  type PageOptions,
  REPLAY_OVERTIME,
  writeFailurePages,
} from '../reports/failure-pages.ts';
import {
  type FindingReport,
  findingName,
  isFailing,
  MAX_FINDINGS,
  needsOf,
  originOf,
} from '../reports/finding-list.ts';
import { findingSuite } from '../reports/finding-suite.ts';
import { nativePointers } from '../reports/native-runs.ts';
import { writeReports } from '../reports/write-reports.ts';
import { interruptible } from '../terminal/interrupt.ts';
import { withLiveView } from '../terminal/live-view.ts';
import type { Terminal } from '../terminal/terminal.ts';
import { undeclaredIn } from './doctor/undeclared.ts';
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
  const tests = declared.tests.map((test) => {
    if (!flags.strict) return test;
    const { resolved, draw } = test;
    return {
      ...test,
      resolved: withStrictMode(resolved),
      draw: draw && ((seed: Seed, guidance?: Guidance) => withStrictMode(draw(seed, guidance))),
    };
  });
  const budget = flags.budget === undefined ? {} : { time: parseDuration(flags.budget, '--budget') };
  const planned = { ...declared, tests, stop: { ...declared.stop, ...budget } };
  const knownFindings = knownFindingsOf(flags, planned);
  const store = new Store(flags.store);
  store.prepare();
  const executor = await executorOf(flags, planned, terminal);
  const run = new CampaignRun(
    planned,
    store,
    flags.fresh ?? false,
    knownFindings,
    flags.known ?? flags.updateKnown,
  );
  if (!flags.json) terminal.out(`${wrap(intro(run, executor), terminal.width)}\n`);
  for (const variant of planned.omitted ?? []) terminal.err(`not testing ${variant}`);
  const ending = await runWithLiveView(run, executor, terminal).finally(() => executor.close());
  const isInterrupted = ending === 'interrupted';
  const writePages = (options: PageOptions) =>
    flags.report &&
    writeFailurePages(unexpectedFailures(run), store, { ...options, most: MAX_FINDINGS }, terminal);
  // A page needs a replay, for which the summary must not wait once the time is up.
  const isOutOfTime = run.elapsed >= run.limit;
  const mayWritePages = !isInterrupted && ending !== 'store';
  if (mayWritePages && !isOutOfTime) await writePages({ isQuiet: true, json: flags.json });
  const findings = {
    ...findingReport(run, store, terminal),
    ...(flags.updateKnown && { accept: undefined }),
  };
  const exitCode = exitCodeOf(run, flags.updateKnown !== undefined);
  if (flags.json) printCampaignJson(run, findings, terminal);
  else {
    const extension = run.isGeneral ? await extensionOf(file!, flags) : undefined;
    terminal.out(campaignReport(run, { ending, exitCode, findings, extension }, terminal));
  }
  printUsageErrors(run, terminal);
  let problem: unknown = run.storeError && stoppedBy(run.storeError, run);
  try {
    writeReportFiles(
      run,
      { file, findings, isInterrupted: isInterrupted || ending === 'store' },
      flags,
      terminal,
    );
  } catch (error) {
    problem ??= error;
  }
  // The paths go to standard error, as with --json, so that the verdict ends the output.
  if (mayWritePages && isOutOfTime) await writePages({ replayTime: REPLAY_OVERTIME, json: true });
  if (problem === undefined) return isInterrupted ? EXIT.interrupted : exitCode;
  // A violation or a crash takes precedence over a file that could not be written.
  const worst = exitCodeOf(run, false);
  if (
    !(problem instanceof UsageError) ||
    planned.expect !== 'valid' ||
    ![EXIT.invalid, EXIT.crash].some((code) => code === worst)
  )
    throw problem;
  terminal.err(`${terminal.paintErr.red('momus:')} ${problem.message}`);
  return worst;
}

/** Explains how to resume after a store error. */
function stoppedBy(error: StoreError, { campaign: { name }, tally }: CampaignRun): UsageError {
  const done = `campaign ${name} stopped after ${counted(tally.total.runs, 'run')}`;
  return new UsageError(`${done}: ${error.problem}; fix that, then run the same command to resume`, {
    cause: error,
  });
}

/** Writes the reports for CI, and updates the known-findings file. Throws a `UsageError`. */
function writeReportFiles(
  run: CampaignRun,
  {
    file,
    findings,
    isInterrupted,
  }: { file: string | undefined; findings: FindingReport; isInterrupted: boolean },
  flags: CampaignFlags,
  terminal: Terminal,
): void {
  if (run.campaign.expect !== 'valid') return;
  const suite = findingSuite(findings, {
    name: run.campaign.name,
    file: [file, flags.known, flags.updateKnown].find((path) => path !== undefined && isFile(path)) ?? file!,
    seconds: run.elapsed / 1e3,
    isInterrupted,
    unreached: uncoveredTests(run),
    untested: untestedIn(run),
  });
  writeReports(suite, flags, terminal);
  if (flags.updateKnown === undefined) return;
  const added = updateKnownFindings(flags.updateKnown, findings.findings, hasUndecidedTest(run));
  terminal.err(`added ${counted(added, 'finding')} to ${flags.updateKnown}`);
}

/** Chooses the change that would add most to a general campaign. */
async function extensionOf(system: string, flags: CampaignFlags): Promise<Extension> {
  if (flags.workload !== undefined) return 'leave out --workload';
  const [first] = (isPath(system) && (await undeclaredIn(system))) || [];
  if (first !== undefined)
    return `add ${first.declare} to ${system} if the server supports it. That tests ${first.tests}`;
  return flags.upgradeFrom === undefined
    ? 'test upgrades with --upgrade-from DIR'
    : 'try other settings with --param, or add a workload with --workload FILE';
}

/** Creates the executor for the runs: local threads, or the workers of a queue. */
async function executorOf(
  { queue, threads }: CampaignFlags,
  { name, tests }: Campaign,
  { err, paintErr }: Terminal,
): Promise<Executor> {
  if (queue === undefined) {
    const specs = tests.map(({ resolved }) => resolved.spec);
    return localExecutor(poolFor(specs, threads));
  }
  if (threads !== undefined)
    throw new UsageError(
      '--threads: cannot be combined with --queue; pass --threads to each momus worker instead',
    );
  return queueExecutor(queue, name, (reason) => err(paintErr.yellow(reason)));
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
    lines: (style: Style) => liveView(run, executor, style),
    line: () => progressLine(run, executor),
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
  { campaign: { name, expect }, resumed, otherBuild, tests: byId }: CampaignRun,
  { where }: Executor,
): string {
  const tests = [...byId.values()];
  const scope =
    expect === 'bugs-found'
      ? 'every bug must be found, and correct systems must pass'
      : `seeds ${formatSeeds(tests[0]!.seeds)}`;
  const exploredNote = tests.some(({ explored }) => explored) ? ', explored' : '';
  const lines = [`campaign ${name}: ${counted(tests.length, 'test')} on ${where}, ${scope}${exploredNote}`];
  if (resumed > 0) lines.push(`resuming after ${counted(resumed, 'run')} (--fresh starts over)`);
  if (otherBuild !== undefined)
    lines.push(
      otherBuild.startsWith(buildId())
        ? 'starting over: the code or the variables of a system have changed since the interrupted campaign'
        : `starting over: the interrupted campaign ran on another build of Momus, ${otherBuild}`,
    );
  return lines.join('\n');
}

function findingReport(
  { tests, tally, known: knownFindings, subjects, storeError, versions }: CampaignRun,
  store: Store,
  terminal: Terminal,
): FindingReport {
  const pointersOf = (finding: Finding): Pointer[] => {
    const { smallest: run, fastest } = finding;
    const { seed, testId, native } = fastest;
    const { resolved, draw } = tests.get(testId)!;
    // A drawn run depends on earlier runs, so its seed does not identify it.
    const isLost = run === undefined && draw !== undefined && storeError !== undefined;
    const replay = isLost
      ? 'impossible, because the run could not be stored'
      : replayOf({ seed, run }, draw?.(seed) ?? resolved, store, terminal);
    const page = run === undefined ? undefined : join(store.folderOf(run), REPORT_FILE);
    return [
      ...(native?.notReproduced !== undefined && run === fastest.run ? [] : [['replay', replay] as const]),
      ...nativePointers(finding, tally.native, store),
      ...(page !== undefined && isFile(page) ? [['report', page] as const] : []),
    ];
  };
  const unseen = tally.findings.unseen(new Set(subjects));
  return {
    findings: tally.findings.all,
    unseen,
    versions,
    accept: `${terminal.momus} accept --reason TEXT${store.named === undefined ? '' : ` --store ${quoted(store.named)}`}`,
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
