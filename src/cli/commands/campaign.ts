import { UsageError } from '../../core/errors/usage-error.ts';
import type { Campaign, Guidance } from '../../core/spec/campaign/campaign.ts';
import { readCampaignFile } from '../../core/spec/campaign/campaign-file.ts';
import { formatSeeds } from '../../core/spec/campaign/seed-plan.ts';
import { withStrictMode } from '../../core/spec/resolve.ts';
import { counted } from '../../core/text/counts.ts';
import { parseDuration } from '../../core/world/nanos.ts';
import type { Seed } from '../../core/world/random.ts';
import { EXIT } from '../../findings/exit-codes.ts';
import type { Finding } from '../../findings/finding.ts';
import { exitCodeOf, hasUnknownTest, isFailing } from '../../findings/gate.ts';
import { wrap } from '../../report/layout.ts';
import type { Style } from '../../report/style.ts';
import { registry } from '../../run/registry.ts';
import { registryWithAll } from '../../run/user-files/registry-with.ts';
import { isPath } from '../../run/user-files/user-module.ts';
import { buildId } from '../../search/campaign/build.ts';
import { builtInCampaign } from '../../search/campaign/built-in.ts';
import type { CampaignState, Ending } from '../../search/campaign/campaign-state.ts';
import { queueExecutor } from '../../search/campaign/queue/queue-executor.ts';
import { CampaignRun } from '../../search/campaign/run-campaign.ts';
import type { Executor } from '../../search/executor/chunk.ts';
import { localExecutor } from '../../search/executor/local-executor.ts';
import { isFile } from '../../store/plain-file.ts';
import { Store } from '../../store/store.ts';
import type { StoreError } from '../../store/store-error.ts';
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
import { fileLinks } from '../pages/links.ts';
import { writeCampaignPages } from '../pages/write-pages.ts';
import { printCampaignJson } from '../reports/campaign-json.ts';
import { gateOf } from '../reports/campaign-outcome.ts';
import { liveView, progressLine } from '../reports/campaign-progress.ts';
import { campaignReport } from '../reports/campaign-report.ts';
import { type CampaignResult, resultOf } from '../reports/campaign-result.ts';
import { coveragePaths, writeCoverageFiles } from '../reports/coverage.ts';
import {
  type Failure,
  type PageOptions,
  REPLAY_OVERTIME,
  writeFailurePages,
} from '../reports/failure-pages.ts';
import { findingName, MAX_FINDINGS, needsOf, originOf } from '../reports/finding-list.ts';
import { findingSuite } from '../reports/finding-suite.ts';
import { writeReports } from '../reports/write-reports.ts';
import { interruptible } from '../terminal/interrupt.ts';
import { jsonOutput } from '../terminal/json-output.ts';
import { withLiveView } from '../terminal/live-view.ts';
import type { Terminal } from '../terminal/terminal.ts';
import { undeclaredIn } from './doctor/undeclared.ts';

/** The built-in campaign must find every seeded bug within this many seeds. */
const SEEDS_PER_BUG = 200;

/** How often the progress line is published for live pages, in ms. */
const PROGRESS_INTERVAL = 2_000;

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
  const options = {
    knownFile: flags.known ?? flags.updateKnown,
    updatesKnown: flags.updateKnown !== undefined,
    extension: tests.some(({ draw }) => draw) ? await extensionOf(file!, flags) : undefined,
  };
  const executor = await executorOf(flags, planned, terminal);
  const run = new CampaignRun(planned, store, flags.fresh ?? false, knownFindings, options);
  if (!flags.json) terminal.out(`${wrap(intro(run, executor), terminal.width)}\n`);
  for (const variant of planned.omitted ?? []) terminal.err(`not testing ${variant}`);
  const ending = await runWithLiveView(run, executor, terminal).finally(() => executor.close());
  const writeRunReports = (options: PageOptions) =>
    writeFailurePages(unexpectedFailures(run), store, { ...options, most: MAX_FINDINGS }, terminal);
  // The report of a run needs a replay, for which the summary must not wait once the time is up.
  const isOutOfTime = run.elapsed >= run.limit;
  const hasPages = flags.report && ending !== 'store';
  const mayReplay = hasPages && ending !== 'interrupted';
  if (mayReplay && !isOutOfTime) await writeRunReports({ isQuiet: true, json: flags.json });
  const { state } = run;
  const location = { store, momus: terminal.momus };
  const result = resultOf(state, location);
  if (flags.json) printCampaignJson(run, result, terminal);
  else terminal.out(campaignReport(result, terminal));
  const links = hasPages ? fileLinks(planned.name, 2) : undefined;
  const coverage =
    result.code &&
    writeCoverageFiles(state.coverage!, { store, directory: run.folder.path, links }, terminal);
  if (coverage && flags.json) terminal.out(jsonOutput({ coverage }));
  printUsageErrors(run, terminal);
  let problem: unknown = run.storeError && stoppedBy(run.storeError, run);
  try {
    await writeReportFiles(state, result, file, flags, terminal);
  } catch (error) {
    problem ??= error;
  }
  if (mayReplay && isOutOfTime && unexpectedFailures(run).length > 0) {
    // A job's timeout may end a slow replay.
    await writeCampaignPages(state, store, terminal, { isQuiet: true });
    // The paths go to standard error, as with --json, so that the verdict ends the output.
    await writeRunReports({ replayTime: REPLAY_OVERTIME, json: true });
  }
  if (hasPages) await writeCampaignPages(state, store, terminal);
  for (const line of coverage ? coveragePaths(coverage) : []) terminal.err(line);
  if (problem === undefined) return result.exitCode;
  // A violation or a crash takes precedence over a file that could not be written.
  const worst = exitCodeOf({ ...gateOf(state), updatesKnown: false });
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
async function writeReportFiles(
  state: CampaignState,
  result: CampaignResult,
  file: string | undefined,
  flags: CampaignFlags,
  terminal: Terminal,
): Promise<void> {
  if (result.expectsBugs) return;
  const alerted = [file, flags.known, flags.updateKnown].find((path) => path !== undefined && isFile(path));
  writeReports(findingSuite(result, alerted ?? file!, state.elapsedMs / 1e3), flags, terminal);
  // An unfinished campaign may not have reduced its findings.
  if (flags.updateKnown === undefined || result.isUnfinished) return;
  const added = await updateKnownFindings(
    flags.updateKnown,
    result.findings.findings,
    hasUnknownTest(gateOf(state)),
  );
  terminal.err(`added ${counted(added, 'finding')} to ${flags.updateKnown}`);
}

/** Chooses the change that would add most to a general campaign. */
async function extensionOf(system: string, flags: CampaignFlags): Promise<string> {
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
    const timer = setInterval(() => run.folder.writeProgress(view.line()), PROGRESS_INTERVAL);
    const { result } = await interruptible(stop, { ...terminal, err: printAbove }, () =>
      run.perform(executor, { onFinding }).finally(() => clearInterval(timer)),
    );
    return result;
  });
}

function intro(
  { campaign: { name, expect }, resumed, otherBuild, series, tests: byId }: CampaignRun,
  { where }: Executor,
): string {
  const tests = [...byId.values()];
  const scope =
    expect === 'bugs-found'
      ? 'every bug must be found, and correct systems must pass'
      : `seeds ${formatSeeds(tests[0]!.seeds)}`;
  const exploredNote = tests.some(({ explored }) => explored) ? ', explored' : '';
  const lines = [`campaign ${name}: ${counted(tests.length, 'test')} on ${where}, ${scope}${exploredNote}`];
  if (series?.earlier)
    lines.push(
      `continuing from ${counted(series.earlier.campaigns, 'earlier campaign')}, with ${counted(series.earlier.novelty.runs, 'run')}`,
    );
  if (resumed > 0) lines.push(`resuming after ${counted(resumed, 'run')} (--fresh starts over)`);
  if (otherBuild !== undefined)
    lines.push(
      otherBuild.startsWith(buildId())
        ? 'starting over: the code or the variables of a system have changed since the interrupted campaign'
        : `starting over: the interrupted campaign ran on another build of Momus, ${otherBuild}`,
    );
  return lines.join('\n');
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
