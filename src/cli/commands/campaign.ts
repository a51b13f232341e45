import { UsageError } from '../../core/errors/usage-error.ts';
import type { Campaign } from '../../core/spec/campaign/campaign.ts';
import { readCampaignFile } from '../../core/spec/campaign/campaign-file.ts';
import { formatSeeds } from '../../core/spec/campaign/seed-plan.ts';
import { plainSpec } from '../../core/spec/file/format.ts';
import { strictly } from '../../core/spec/resolve.ts';
import { counted, grouped } from '../../core/text/counts.ts';
import type { Seed } from '../../core/world/random.ts';
import { wrap } from '../../report/layout.ts';
import type { Style } from '../../report/style.ts';
import { builtInCampaign } from '../../run/campaign/built-in.ts';
import type { Executor } from '../../run/campaign/chunk.ts';
import { localExecutor } from '../../run/campaign/local-executor.ts';
import { queueExecutor } from '../../run/campaign/queue/queue-executor.ts';
import { CampaignRun, type Ending } from '../../run/campaign/run-campaign.ts';
import type { DistinctFailure } from '../../run/campaign/tally.ts';
import { registry } from '../../run/registry.ts';
import { registryWithAll } from '../../run/user-files/registry-with.ts';
import { Store } from '../../store/store.ts';
import { EXIT } from '../exit-codes.ts';
import type { CampaignFlags } from '../flags/flags.ts';
import { namesServer, readGeneralCampaign, refuseServerFlags } from '../flags/general-campaign.ts';
import { readCount } from '../flags/read-count.ts';
import { poolFor } from '../flags/threads.ts';
import { liveView, progressLine, spokenTime } from '../reports/campaign-progress.ts';
import { asExpected, campaignReport, failureName } from '../reports/campaign-report.ts';
import { type Failure, writeFailurePages } from '../reports/failure-pages.ts';
import { interruptible } from '../terminal/interrupt.ts';
import { jsonOutput } from '../terminal/json-output.ts';
import { withLiveView } from '../terminal/live-view.ts';
import type { Terminal } from '../terminal/terminal.ts';
import { replayOf } from './replay/replay-of.ts';

/** Number of seeds within which every bug must be found. */
const SEEDS_FOR_A_BUG = 200;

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
    return { ...cell, resolved: strictly(resolved), draw: draw && ((seed: Seed) => strictly(draw(seed))) };
  });
  const planned = { ...declared, cells };
  const store = new Store(flags.store);
  store.prepare();
  const executor = await executorOf(flags, planned);
  const run = new CampaignRun(planned, store, flags.fresh ?? false);
  if (!flags.json) terminal.out(`${wrap(intro(run, executor), terminal.width)}\n`);
  const ending = await perform(run, executor, terminal).finally(() => executor.close());
  if (flags.json) printJson(run, terminal);
  else {
    const replay = (failure: DistinctFailure) => replayOfFailure(failure, run, store, terminal);
    terminal.out(campaignReport(run, replay, terminal, ending === 'interrupted'));
    terminal.out(`\n${conclusion(run, ending, terminal)}`);
  }
  printMistakes(run, terminal);
  if (flags.report && ending !== 'interrupted')
    await writeFailurePages(unexpected(run), store, flags, terminal);
  return ending === 'interrupted' ? EXIT.interrupted : exitCode(run);
}

/** The cores of this machine, or the workers at a queue. */
async function executorOf({ queue, threads }: CampaignFlags, { name, cells }: Campaign): Promise<Executor> {
  if (queue === undefined) {
    const specs = cells.map(({ resolved }) => resolved.spec);
    return localExecutor(poolFor(specs, threads));
  }
  if (threads !== undefined) throw new UsageError('--threads: with --queue each worker sets its own threads');
  return queueExecutor(queue, name);
}

async function readCampaign(file: string | undefined, flags: CampaignFlags): Promise<Campaign> {
  if (file !== undefined && namesServer(file)) return readGeneralCampaign(file, flags);
  refuseServerFlags(flags);
  if (file !== undefined) {
    if (flags.seeds !== undefined) throw new UsageError('--seeds: a campaign file sets its own seeds');
    return readCampaignFile(file, registryWithAll);
  }
  const right = readCount(flags.seeds ?? '5', '--seeds');
  return builtInCampaign(registry, { right, bug: SEEDS_FOR_A_BUG });
}

/** Performs the campaign under a live view; Ctrl-C ends it early. */
async function perform(run: CampaignRun, executor: Executor, terminal: Terminal): Promise<Ending> {
  const view = {
    lines: (style: Style) => liveView(run, executor.where, style),
    line: () => progressLine(run, executor.where),
  };
  return withLiveView(view, terminal, async (say) => {
    const stop = async () => {
      run.interrupt();
      await executor.stop();
    };
    const onFailure = (failure: DistinctFailure) => {
      // Seeded bugs are expected to fail.
      if (run.campaign.expect === 'valid')
        say(terminal.paintErr.red(`✗ ${failureName(failure, terminal.width)}, seed ${failure.fastest.seed}`));
    };
    const { result } = await interruptible(stop, { ...terminal, err: say }, () =>
      run.perform(executor, { onFailure }),
    );
    return result;
  });
}

function intro(
  { campaign: { cells, name, expect }, resumed, otherBuild, cells: tests }: CampaignRun,
  { where }: Executor,
): string {
  const what =
    expect === 'bugs-found'
      ? 'every bug must be found, and correct systems must pass'
      : `seeds ${formatSeeds(cells[0]!.seeds)}`;
  const led = cells.some(({ explored }) => explored) ? ', explored' : '';
  const lines = [`campaign ${name}: ${counted(tests.size, 'test')} on ${where}, ${what}${led}`];
  if (resumed > 0) lines.push(`resuming after ${counted(resumed, 'run')} (--fresh starts over)`);
  if (otherBuild !== undefined)
    lines.push(`starting over: the interrupted campaign ran on another build of Momus, ${otherBuild}`);
  return lines.join('\n');
}

const ENDINGS: Readonly<Record<Ending, string>> = {
  seeds: '',
  failures: 'stopped at the limit on failures',
  distinct: 'stopped at the limit on distinct failures',
  runs: 'stopped at the limit on runs',
  time: 'stopped at the time limit',
  interrupted: 'interrupted; run the same command to resume',
};

function conclusion(run: CampaignRun, ending: Ending, { paint, width }: Terminal): string {
  const { total } = run.tally;
  const rate = (total.runs - run.resumed) / (run.elapsedNow / 1e3);
  const work =
    `${counted(total.operations, 'operation')}, ${counted(total.faults, 'fault')}, ` +
    `${spokenTime(total.nanos)} simulated, ${rate.toFixed(1)} runs/s`;
  const lines = [wrap(verdict(run, ending, paint), width), paint.dim(wrap(work, width, '  '))];
  if (ENDINGS[ending] !== '') lines.push(`  ${paint.yellow(ENDINGS[ending])}`);
  const idle = [...run.tally.cells.values()].filter(({ runs }) => runs === 0).length;
  const strict = unreachedInStrictMode(run);
  if (strict > 0)
    lines.push(`  ${paint.yellow(`? unknown in strict mode: ${counted(strict, 'test')} with blind spots`)}`);
  if (idle > 0)
    lines.push(`  ${paint.yellow(`${grouped(idle)} of ${counted(run.cells.size, 'test')} never ran`)}`);
  return lines.join('\n');
}

function verdict(
  { campaign: planned, cells, tally }: CampaignRun,
  ending: Ending,
  paint: Terminal['paint'],
): string {
  const runs = counted(tally.total.runs, 'run');
  if (planned.expect === 'valid') {
    const { invalid, crashed, unknown, valid } = tally.total;
    const tallies = [
      invalid > 0 ? paint.red.bold(`✗ ${grouped(invalid)} invalid`) : '',
      crashed > 0 ? paint.red.bold(`✗ ${grouped(crashed)} crashed`) : '',
      unknown > 0 ? paint.yellow(`? ${grouped(unknown)} unknown`) : '',
      paint.green(`✓ ${grouped(valid)} valid`),
    ];
    return `${runs}: ${tallies.filter((text) => text !== '').join(', ')}`;
  }
  const judged = [...cells].map(([id, cell]) => ({
    bug: cell.resolved.spec.bugs.length > 0,
    good: asExpected(cell.resolved.spec, tally.cells.get(id)!, planned),
  }));
  const [bugs, right] = [judged.filter(({ bug }) => bug), judged.filter(({ bug }) => !bug)];
  const good = (some: typeof judged) => some.filter((one) => one.good).length;
  const text =
    `${good(bugs)} of ${counted(bugs.length, 'bug')} found, ` +
    `${good(right)} of ${counted(right.length, 'test')} of correct systems passed, in ${runs}`;
  if (ending === 'interrupted') return text;
  return good(judged) === judged.length ? paint.green(`✓ ${text}`) : paint.red(`✗ ${text}`);
}

function replayOfFailure(
  { fastest }: DistinctFailure,
  run: CampaignRun,
  store: Store,
  terminal: Terminal,
): string {
  const { seed, run: id, cell } = fastest;
  const { resolved, draw } = run.cells.get(cell)!;
  return replayOf({ seed, run: id }, draw?.(seed) ?? resolved, store, terminal);
}

/** Stored violations of correct systems; those of seeded bugs are expected. */
function unexpected({ campaign: planned, tally }: CampaignRun): Failure[] {
  if (planned.expect !== 'valid') return [];
  return tally.failures.flatMap(({ system, bugs, valid, kinds, fastest: { run } }) =>
    valid === false && run !== undefined ? [{ run, kind: [system, ...bugs, ...kinds].join(' ') }] : [],
  );
}

/** Prints in full the mistakes that the user must fix; the report has no room for them. */
function printMistakes({ tally }: CampaignRun, terminal: Terminal): void {
  for (const { fastest } of tally.failures)
    if (fastest.mistake) terminal.err(`${terminal.paintErr.red('momus:')} ${fastest.kinds?.[0]}`);
}

/** Invalid beats crashed beats a mistake of the user beats unknown beats valid; where bugs are to be found, whether all is as expected. */
function exitCode({ campaign: planned, cells, tally }: CampaignRun): number {
  if (planned.expect === 'bugs-found') {
    const good = [...cells].every(([id, { resolved }]) =>
      asExpected(resolved.spec, tally.cells.get(id)!, planned),
    );
    return good ? EXIT.valid : EXIT.invalid;
  }
  const { invalid, crashed, unknown } = tally.total;
  if (invalid > 0) return EXIT.invalid;
  if (crashed > 0) {
    const crashes = tally.failures.filter(({ valid }) => valid === 'crashed');
    return crashes.every(({ fastest }) => fastest.mistake) ? EXIT.usage : EXIT.crash;
  }
  return unknown > 0 || unreachedInStrictMode({ cells, tally }) > 0 ? EXIT.unknown : EXIT.valid;
}

/** The number of strict tests with an invariant or goal that none of their runs reached. */
function unreachedInStrictMode({ cells, tally }: Pick<CampaignRun, 'cells' | 'tally'>): number {
  return [...cells].filter(
    ([id, { resolved }]) => resolved.spec.strict && tally.cells.get(id)!.blindSpots.unreached.length > 0,
  ).length;
}

function printJson({ campaign: planned, cells, tally }: CampaignRun, terminal: Terminal): void {
  for (const [id, cell] of cells) {
    const { kinds, blindSpots: spots, ...counts } = tally.cells.get(id)!;
    const { seed: _, ...spec } = plainSpec(cell.resolved.spec);
    const good = asExpected(cell.resolved.spec, tally.cells.get(id)!, planned);
    const blindSpots = spots.all.map(({ text }) => text);
    terminal.out(
      jsonOutput({
        cell: id,
        asExpected: good,
        ...counts,
        kinds: Object.fromEntries(kinds),
        blindSpots,
        spec,
      }),
    );
  }
  for (const failure of tally.failures) terminal.out(jsonOutput({ failure }));
}
