import { beginMeasuring, requestedMeasurement } from '../../core/code-coverage/measurement.ts';
import { countOperationsAndFaults } from '../../core/controller/activity.ts';
import { hasBootCrash } from '../../core/controller/boot-crash.ts';
import type { EventListener } from '../../core/controller/interpreter.ts';
import { runTest } from '../../core/controller/run-test.ts';
import { type Coverage, coverageOf } from '../../core/coverage/coverage.ts';
import { wrapAsHostCode } from '../../core/determinism/thread-state.ts';
import { StartError } from '../../core/errors/start-error.ts';
import { UsageError } from '../../core/errors/usage-error.ts';
import { checked } from '../../core/faults/invariant.ts';
import { type ResolvedSpec, resolveSpec, type SystemTest } from '../../core/spec/resolve.ts';
import { missingSecrets } from '../../core/spec/secret-parameters.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import type { Variation } from '../../core/spec/variation.ts';
import { SECOND } from '../../core/world/nanos.ts';
import { type RandomStream, randomOf } from '../../core/world/random.ts';
import { NO_STEERING } from '../../core/world/steering.ts';
import { isSimulated, type World } from '../../core/world/world.ts';
import type { RunSpecRequest, SnapshotUse, SpecResult } from '../../worlds/hosts/worker-process/protocol.ts';
import { performInWorker } from '../../worlds/hosts/worker-process/run-in-worker.ts';
import { hasInternalsFlags } from '../../worlds/node/realm/internals.ts';
import { isDryRun } from '../../worlds/remote/remote-run.ts';
import type { UnjudgedRun } from '../judging/judge.ts';
import { sabotageOf } from '../mutants/sabotage-of.ts';
import { sabotagedWorld } from '../mutants/sabotaged-world.ts';
import { performRedacted } from '../secrets/redacted-run.ts';
import { Boot, bootSeedOf } from '../snapshots/boot.ts';
import { withFallbacks } from '../snapshots/fallbacks.ts';
import { registryWith } from '../user-files/registry-with.ts';
import { makeWorld } from '../worlds/make-world.ts';
import type { WorldListeners } from '../worlds/world-factory.ts';
import { type CostLimit, CostWatch } from './cost-limit.ts';
import { type CpuProfile, withRepetition } from './cpu/cpu-profile.ts';
import { CpuProfiler } from './cpu/cpu-profiler.ts';
import { EarlyCutoff } from './early-cutoff.ts';
import { withRun } from './failed-assertion.ts';
import { mayLosePower } from './fault-kinds.ts';
import { withEvents } from './liveness/continued-history.ts';
import { withAnswers } from './liveness/repetitions.ts';
import { monitoredWorld, withResults } from './monitor.ts';
import { type FunctionTestListeners, performFunctionTest } from './perform-function-test.ts';
import { ProgramLedger } from './program-ledger.ts';
import type { Resumable } from './resumable.ts';
import { despiteSelfTests } from './self-tests.ts';
import { TestMonitors } from './test-monitors.ts';
import { planFor } from './test-plan.ts';

export interface PerformListeners
  extends Omit<WorldListeners, 'coverage' | 'lineFileOf' | 'onTraced'>,
    Pick<FunctionTestListeners, 'onMessage' | 'onStall' | 'prefixSignal' | 'nodeFlags' | 'trialInputs'> {
  /** Whether to record the coverage of actors even if the run is not steered. */
  readonly coverage?: boolean | undefined;
  /** Receives each event of the history. It may return `stop` to end the run. */
  readonly onEvent?: EventListener | undefined;
  /** Called before each further run that decides an outage or a failed boot, and at its events. It may return `stop`. */
  readonly onRepetition?: (() => 'stop' | undefined) | undefined;
  /** Called when a run in a separate process restarts, which invalidates its earlier events. */
  readonly onRestart?: (() => void) | undefined;
  /** Lets a run of traced servers use snapshots (`snapshotUseOf`). It then reports its events only at its end. */
  readonly snapshots?: SnapshotUse | undefined;
  /** The real time in ms that a run of servers should not exceed; see `EarlyCutoff`. The runs of a search ignore it. */
  readonly maxTime?: number | undefined;
  /** The cost at which a run of servers ends at once. The further runs that decide an outage have no limit. */
  readonly costLimit?: CostLimit | undefined;
}

/**
 * Runs one test, in this thread or in a separate process, without judging it. Throws a `UsageError` for a fault that
 * the world does not support, and an `InvariantError` if an internal assertion fails.
 */
export function performTest(resolved: ResolvedSpec, listeners: PerformListeners = {}): Promise<UnjudgedRun> {
  return asserting(resolved, () => performAnywhere(resolved, listeners));
}

/** Names the run in the error of a failed internal assertion. */
function asserting(resolved: ResolvedSpec, perform: () => Promise<UnjudgedRun>): Promise<UnjudgedRun> {
  return checked(perform).catch((error) => {
    throw withRun(error, resolved);
  });
}

async function performAnywhere(resolved: ResolvedSpec, listeners: PerformListeners): Promise<UnjudgedRun> {
  if (resolved.kind === 'function') return performFunctionTest(resolved, listeners);
  const missing = missingSecrets(resolved.spec);
  if (missing !== undefined) throw new UsageError(missing);
  return performRedacted(resolved.spec, listeners, (spec, redacting) =>
    performSystemTest({ ...resolved, spec }, redacting),
  );
}

async function performSystemTest(resolved: SystemTest, listeners: PerformListeners): Promise<UnjudgedRun> {
  const run = await despiteSelfTests(
    resolved.spec.system,
    () => performOnce(resolved, listeners, {}),
    listeners.onRestart,
  );
  if (run.isTooCostly || listeners.prefixSignal?.aborted) return run;
  if (await isRejected(resolved, run, listeners)) throw new StartError(run.startError);
  if (run.questions === undefined || !isSimulated(resolved.spec.world) || listeners.halt) return run;
  const snapshots = listeners.snapshots === 'boot' ? 'boot' : undefined;
  const spec = { ...resolved.spec, timeLimit: run.timeLimit ?? resolved.spec.timeLimit };
  let cpu: CpuProfile | undefined = run.cpu;
  const answered = await withAnswers({ ...resolved, spec }, run, async (test, variation) => {
    const repetition = await performAgain(test, { ...listeners, snapshots }, variation);
    cpu = withRepetition(cpu, repetition.cpu);
    return repetition;
  });
  return { ...answered, cpu };
}

/** Whether a failed check has ended the boot under other seeds too, as it does if a server rejects its configuration. */
async function isRejected(
  test: SystemTest,
  { history, startError }: UnjudgedRun,
  listeners: PerformListeners,
): Promise<boolean> {
  if (startError === undefined || hasBootCrash(history, startError, { countsChecks: false })) return false;
  for (const seed of isSimulated(test.spec.world) ? ['boot-a', 'boot-b'] : []) {
    const { bootSeed: _, ...unshared } = test.spec;
    const spec = { ...unshared, seed, timeLimit: SECOND, recovery: 0, settle: 0 };
    const other = await performAgain(
      { ...test, spec },
      { ...listeners, snapshots: undefined },
      { isControl: true },
    );
    if (other.startError === undefined) return false;
  }
  return true;
}

/** Performs a further run, which is not recorded, to answer a question about the first. */
function performAgain(
  test: SystemTest,
  { signal, onStall, snapshots, onRepetition }: PerformListeners,
  variation: Variation,
): Promise<UnjudgedRun> {
  onRepetition?.();
  return performOnce(test, { signal, onStall, snapshots, onEvent: onRepetition }, variation);
}

function performOnce(
  resolved: SystemTest,
  listeners: PerformListeners,
  variation: Variation,
): Promise<UnjudgedRun> {
  const { spec } = resolved;
  const needsProcess = resolved.servers || listeners.onMessage !== undefined;
  const { folder, snapshots, maxTime, costLimit } = listeners;
  if (needsProcess && isSimulated(spec.world) && !hasInternalsFlags())
    return performInWorker(
      { module: import.meta.url, spec, folder, snapshots, maxTime, costLimit, variation },
      listeners,
    );
  beginMeasuring(requestedMeasurement());
  const { prefixSignal } = listeners;
  const onEvent: EventListener = (event) =>
    listeners.onEvent?.(event) ?? (prefixSignal?.aborted ? 'stop' : undefined);
  return performWithLedger(resolved, prefixSignal ? { ...listeners, onEvent } : listeners, { variation });
}

/** The ways in which a run can differ from a plain run of its spec. */
interface RunOptions {
  readonly resumable?: Resumable;
  readonly variation?: Variation | undefined;
}

function performWithLedger(
  resolved: SystemTest,
  listeners: PerformListeners,
  options: RunOptions,
): Promise<UnjudgedRun> {
  const ledger = new ProgramLedger();
  return performHere(resolved, listeners, ledger, options).finally(() => ledger.close());
}

/** Builds the world, attaches the monitors, runs the plan, and collects the results. */
async function performHere(
  resolved: SystemTest,
  listeners: PerformListeners,
  ledger: ProgramLedger,
  { resumable, variation = {} }: RunOptions,
): Promise<UnjudgedRun> {
  const { spec } = resolved;
  const profiler = spec.world === 'virtual' ? new CpuProfiler() : undefined;
  const costs = new CostWatch(listeners.costLimit);
  const watchers = [costs, profiler];
  const {
    world: bare,
    random,
    coverage,
    boot,
  } = await worldFor(resolved, listeners, ledger, resumable, watchers);
  const { world: sabotaged, saboteur } = sabotagedWorld(bare, sabotageOf(spec));

  const onEvent = listeners.onEvent && wrapAsHostCode(listeners.onEvent);
  const monitors = new TestMonitors(resolved, variation, { world: bare, ledger, profiler, onEvent });
  const world = ledger.watch(monitoredWorld(sabotaged, monitors.list));
  // Also watch responses in a resumable run, because its snapshot may be resumed as a test with power failures.
  if (mayLosePower(resolved) || resumable !== undefined) world.watchResponses?.();

  const cutoff = new EarlyCutoff(spec.timeLimit, listeners.maxTime);
  const { timeLimitAfter } = cutoff;
  const plan = { ...planFor(resolved, world, random, coverage, monitors.liveness), timeLimitAfter };
  const attached = resumable?.attach({ plan, monitors, cutoff, costs, boot: boot!, cues: coverage });
  const {
    history: recorded,
    artifacts,
    startError,
  } = await runTest({
    ...(attached ?? plan),
    onConnectionError: monitors.clients.onConnectionError,
    onEvent: monitors.onEvent,
    afterFinale: monitors.afterFinale,
  });
  const history = withEvents(recorded, monitors.liveness.state.continuation);
  for (let i = recorded.length; i < history.length; i++) listeners.onEvent?.(history.op(i));

  const { blindSpots = [], hints, sites } = world.findings?.() ?? {};
  for (const spot of blindSpots) ledger.addBlindSpot('ineffective-fault:event', spot);
  const counts = { ...countOperationsAndFaults(history), ...artifacts.counts };
  const run = withResults({ history: recorded, counts, hints, sites }, monitors.list);
  return {
    ...run,
    history,
    startError,
    endedBy: monitors.failFast.end ?? run.endedBy,
    moments: coverage?.moments,
    images: artifacts.images,
    files: artifacts.files,
    variables: artifacts.variables,
    sabotaged: saboteur?.log,
    timeLimit: cutoff.timeLimit,
    isTooCostly: costs.isExceeded,
  };
}

/** Creates the world of a run, and its sources of randomness. */
async function worldFor(
  resolved: SystemTest,
  listeners: PerformListeners,
  ledger: ProgramLedger,
  resumable: Resumable | undefined,
  watchers: readonly (CostWatch | CpuProfiler | undefined)[],
): Promise<{ world: World; random: RandomStream; coverage: Coverage | undefined; boot: Boot | null }> {
  const { spec } = resolved;
  if (spec.world === 'running' && isDryRun())
    throw new UsageError(
      'MOMUS_DRY_RUN is set, but this test would send requests to its servers; use momus test for a dry run',
    );
  const random = randomOf(spec.seed, spec.branch, spec.steering?.branches);
  const coverage = coverageOf(spec.steering ?? (listeners.coverage ? NO_STEERING : undefined));
  const bootSeed = bootSeedOf(resolved);
  const boot =
    resumable || bootSeed !== String(spec.seed) ? new Boot(bootSeed, spec.seed, random.branch) : null;
  const world = await makeWorld(resolved, boot?.random ?? random.fork('world'), {
    ...listeners,
    coverage,
    lineFileOf: ledger.lineFileOf,
    onDeployed: (deployment) => ledger.configure(deployment, resolved.topology),
    onTraced(run) {
      for (const watcher of watchers) watcher?.attach(run);
      resumable?.onTraced(run);
    },
  });
  return { world: boot?.watch(world) ?? world, random, coverage, boot };
}

/** The entry point in the process that `performTest` starts, which has access to Node's internal bindings. */
export async function perform(
  { spec, folder, snapshots, maxTime, costLimit, variation }: RunSpecRequest,
  listeners: Pick<PerformListeners, 'onEvent' | 'onHappening' | 'halt'>,
): Promise<SpecResult> {
  const registry = await registryWith(spec);
  const resolve = (testSpec: TestSpec) => resolveSpec(testSpec, registry) as SystemTest;
  if (snapshots !== undefined && snapshots !== 'none') {
    const { performCached } = await import('../snapshots/perform-cached.ts');
    const result = await performCached({
      spec,
      use: snapshots,
      variation,
      maxTime: snapshots === 'boot' ? maxTime : undefined,
      costLimit,
      resolve,
      listeners,
      perform: (resumable, own) =>
        performWithLedger(resolve(spec), { ...listeners, ...own }, { resumable, variation }).then(resultOf),
    });
    if (result !== null) return result;
  }
  const resolved = resolve(spec);
  const run = () => performWithLedger(resolved, { folder, maxTime, costLimit, ...listeners }, { variation });
  return withFallbacks(resultOf(await asserting(resolved, run)));
}

/** The parent has received the history event by event. */
function resultOf({ history: _, endedBy, ...result }: UnjudgedRun): SpecResult {
  return { ...result, endedBy };
}
