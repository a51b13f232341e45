import { watchCrashLoops } from '../../../checkers/any-run/crashes.ts';
import { FailFast } from '../../../checkers/fail-fast.ts';
import { countOperationsAndFaults } from '../../core/controller/activity.ts';
import type { EventListener } from '../../core/controller/interpreter.ts';
import { runTest } from '../../core/controller/run-test.ts';
import { coverageOf } from '../../core/coverage/coverage.ts';
import { wrapAsHostCode } from '../../core/determinism/thread-state.ts';
import { UsageError } from '../../core/errors/usage-error.ts';
import { checked } from '../../core/faults/invariant.ts';
import { type ResolvedSpec, resolveSpec, type SystemTest } from '../../core/spec/resolve.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import { randomOf } from '../../core/world/random.ts';
import { semanticsOf } from '../../core/world/semantics.ts';
import { NO_STEERING } from '../../core/world/steering.ts';
import { isSimulated } from '../../core/world/world.ts';
import type { RunSpecRequest, SnapshotUse, SpecResult } from '../../worlds/hosts/worker-process/protocol.ts';
import { performInWorker } from '../../worlds/hosts/worker-process/run-in-worker.ts';
import { hasInternalsFlags } from '../../worlds/node/realm/internals.ts';
import { isDryRun } from '../../worlds/remote/remote-run.ts';
import { surveyedWorld } from '../crash-points/surveyed-world.ts';
import { ClientProblems } from '../judging/client-problems.ts';
import { checkersOf, type UnjudgedRun } from '../judging/judge.ts';
import { sabotageOf } from '../mutate/sabotage-of.ts';
import { sabotagedWorld } from '../mutate/sabotaged-world.ts';
import { Boot, bootSeedOf } from '../snapshots/boot.ts';
import { withFallbacks } from '../snapshots/fallbacks.ts';
import { registryWith } from '../user-files/registry-with.ts';
import { makeWorld } from '../worlds/make-world.ts';
import type { WorldListeners } from '../worlds/world-factory.ts';
import { EarlyCutoff } from './early-cutoff.ts';
import { withRun } from './failed-assertion.ts';
import { FailoverMeter } from './failover-meter.ts';
import { FaultCounter } from './fault-counts.ts';
import { mayLosePower } from './fault-kinds.ts';
import { integrityOf } from './integrity.ts';
import { type FunctionTestListeners, performFunctionTest } from './perform-function-test.ts';
import { ProgramLedger } from './program-ledger.ts';
import { RecoveryCheck } from './recovery/recovery-check.ts';
import type { Resumable } from './resumable.ts';
import { StuckWatch } from './stuck-watch.ts';
import { planFor } from './test-plan.ts';
import { WindDown, windsDown } from './wind-down.ts';

export interface PerformListeners
  extends Omit<WorldListeners, 'coverage' | 'lineFileOf' | 'onTraced'>,
    Pick<FunctionTestListeners, 'onMessage' | 'onStall' | 'nodeFlags' | 'trialInputs'> {
  /** Whether to record the coverage of actors even if the run is not steered. */
  readonly coverage?: boolean | undefined;
  /** Receives each event of the history. It may return `stop` to end the run. */
  readonly onEvent?: EventListener | undefined;
  /** Called when a run in a separate process restarts, which invalidates its earlier events. */
  readonly onRestart?: (() => void) | undefined;
  /** Lets a run of traced servers use snapshots (`snapshotUseOf`). It then reports its events only at its end. */
  readonly snapshots?: SnapshotUse | undefined;
  /** The real time in ms that a run of servers should not exceed; see `EarlyCutoff`. A run with snapshots ignores it. */
  readonly maxTime?: number | undefined;
}

/**
 * Runs one test, in this thread or in a separate process, without judging it. Throws a `UsageError` for a fault that
 * the world does not support, and an `InvariantError` if an internal assertion fails.
 */
export function performTest(resolved: ResolvedSpec, listeners: PerformListeners = {}): Promise<UnjudgedRun> {
  return checked(() => performAnywhere(resolved, listeners)).catch((error) => {
    throw withRun(error, resolved);
  });
}

async function performAnywhere(resolved: ResolvedSpec, listeners: PerformListeners): Promise<UnjudgedRun> {
  if (resolved.kind === 'function') return performFunctionTest(resolved, listeners);
  const { spec } = resolved;
  const needsProcess = resolved.servers || listeners.onMessage !== undefined;
  const { folder, snapshots, maxTime } = listeners;
  if (needsProcess && isSimulated(spec.world) && !hasInternalsFlags())
    return performInWorker({ module: import.meta.url, spec, folder, snapshots, maxTime }, listeners);
  return performWithLedger(resolved, listeners);
}

function performWithLedger(
  resolved: SystemTest,
  listeners: PerformListeners,
  resumable?: Resumable,
): Promise<UnjudgedRun> {
  const ledger = new ProgramLedger();
  return performHere(resolved, listeners, ledger, resumable).finally(() => ledger.close());
}

async function performHere(
  resolved: SystemTest,
  listeners: PerformListeners,
  ledger: ProgramLedger,
  resumable: Resumable | undefined,
): Promise<UnjudgedRun> {
  const { spec } = resolved;
  if (spec.world === 'running' && isDryRun())
    throw new UsageError(
      'MOMUS_DRY_RUN is set, but this test would send requests to its servers; use momus test for a dry run',
    );
  const random = randomOf(spec.seed, spec.branch, spec.steering?.branches);
  const coverage = coverageOf(spec.steering ?? (listeners.coverage ? NO_STEERING : undefined));
  const { lineFileOf } = ledger;
  const sabotage = sabotageOf(spec);
  const bootSeed = bootSeedOf(resolved);
  const boot =
    resumable || bootSeed !== String(spec.seed) ? new Boot(bootSeed, spec.seed, random.branch) : null;
  const onTraced = resumable?.onTraced;
  const baseWorld = await makeWorld(resolved, boot?.random ?? random.fork('world'), {
    ...listeners,
    coverage,
    lineFileOf,
    onDeployed: (deployment) => ledger.configure(deployment),
    onTraced,
  });
  const booted = boot?.watch(baseWorld) ?? baseWorld;
  const recovery = resolved.mustRecover ? new RecoveryCheck(resolved, booted) : undefined;
  const { world: sabotaged, saboteur } = sabotagedWorld(ledger.watch(recovery?.world ?? booted), sabotage);
  const { world: surveyed, report } = surveyedWorld(sabotaged, spec);
  let readyAt: Nanos | undefined;
  const start = async () => {
    await surveyed.start();
    readyAt = surveyed.now();
  };
  const started = spec.world === 'virtual' ? { ...surveyed, start } : surveyed;
  const health = isSimulated(started.kind) ? started.health : undefined;
  const semantics = semanticsOf(spec);
  const stuckWatch =
    health && !semantics.missesHangs ? new StuckWatch(started, health, semantics) : undefined;
  const watched = stuckWatch?.world ?? started;
  const windDown = windsDown(resolved) ? new WindDown(resolved, watched) : undefined;
  const world = windDown?.world ?? watched;
  const faultCounter = resolved.servers ? new FaultCounter() : undefined;
  // Also watch responses in a resumable run, because its snapshot may be resumed as a test with power failures.
  if (mayLosePower(resolved) || resumable !== undefined) world.watchResponses?.();
  let failFast = failFastOf(resolved, ledger);
  const plan = planFor(resolved, world, random, coverage);
  const attached = resumable?.attach({
    plan,
    boot: boot!,
    cues: coverage,
    isStopped: () => failFast.end !== undefined || windDown?.hasFailed === true,
    restartChecks(newTest, events) {
      if (recovery) recovery.test = newTest;
      failFast = failFastOf(newTest, ledger);
      for (const event of events) failFast.onEvent(event);
    },
  });
  const onEvent = listeners.onEvent && wrapAsHostCode(listeners.onEvent);
  const integrity = integrityOf(world, spec);
  const meter = FailoverMeter.of(spec, () => world.primaries());
  const cutoff =
    listeners.maxTime === undefined ? undefined : new EarlyCutoff(spec.timeLimit, listeners.maxTime);
  const clients = new ClientProblems();
  const { history, artifacts } = await runTest({
    ...(attached ?? plan),
    onConnectionError: clients.onConnectionError,
    timeLimitAfter: cutoff?.timeLimitAfter,
    async afterFinale(disconnect) {
      if (windDown?.hasCrashLoop) return;
      await integrity.check?.();
      await stuckWatch?.atEnd();
      if (stuckWatch?.hasFound) return;
      if (recovery !== undefined) {
        disconnect();
        await recovery.probe();
      }
      await world.health?.retestShutdowns?.();
    },
    onEvent(op) {
      ledger.onEvent(op);
      if (!resolved.servers && baseWorld.leadingActors)
        ledger.cluster.noteLeaders(baseWorld.leadingActors(), op.time);
      meter?.onEvent(op);
      integrity.onEvent(op);
      stuckWatch?.onEvent(op);
      const isLivelock = recovery?.onEvent(op) === 'stop';
      const hasFailed = windDown?.onEvent(op) === 'stop';
      faultCounter?.noteLeaders(world.primaries());
      return onEvent?.(op) === 'stop' || isLivelock || hasFailed ? 'stop' : failFast.onEvent(op);
    },
  });
  const findings = world.findings?.();
  for (const spot of findings?.blindSpots ?? []) ledger.addBlindSpot('ineffective-fault:event', spot);
  return {
    history,
    counts: {
      ...countOperationsAndFaults(history),
      ...artifacts.counts,
      ...faultCounter?.countsOf(history, resolved),
      ...(meter?.longest && { failover: meter.longest }),
    },
    endedBy: failFast.end ?? windDown?.end,
    moments: coverage?.moments,
    images: artifacts.images,
    files: artifacts.files,
    ledger: [
      ...ledger.verdicts(history),
      ...integrity.verdicts(),
      ...clients.verdicts(history),
      ...(recovery?.verdicts() ?? []),
    ],
    cluster: ledger.clusterFacts(world.nodes.length),
    livelockLogs: ledger.cluster.livelockLogs,
    sabotaged: saboteur?.log,
    hints: findings?.hints,
    sites: findings?.sites,
    crash: report(),
    readyAt,
    timeLimit: cutoff?.timeLimit,
  };
}

/** Creates the online checks that end a run early: all checkers with `failFast`, otherwise the check for crash loops, unless `WindDown` handles them. */
function failFastOf(resolved: SystemTest, ledger: ProgramLedger): FailFast {
  if (resolved.spec.failFast) return new FailFast([...checkersOf(resolved), ledger.assertionCheck]);
  const endsLoops = resolved.servers && !windsDown(resolved) && !semanticsOf(resolved.spec).endlessCrashLoops;
  return new FailFast(endsLoops ? [{ name: 'crashes', online: watchCrashLoops }] : []);
}

/** The entry point in the process that `performTest` starts, which has access to Node's internal bindings. */
export async function perform(
  { spec, folder, snapshots, maxTime }: RunSpecRequest,
  listeners: Pick<PerformListeners, 'onEvent' | 'onHappening' | 'halt'>,
): Promise<SpecResult> {
  const registry = await registryWith(spec);
  const resolve = (testSpec: TestSpec) => resolveSpec(testSpec, registry) as SystemTest;
  if (snapshots !== undefined && snapshots !== 'none') {
    const { performCached } = await import('../snapshots/perform-cached.ts');
    const result = await performCached({
      spec,
      use: snapshots,
      resolve,
      listeners,
      perform: (resumable, buffers) =>
        performWithLedger(resolve(spec), { ...listeners, ...buffers }, resumable).then(resultOf),
    });
    if (result !== null) return result;
  }
  return withFallbacks(resultOf(await performTest(resolve(spec), { folder, maxTime, ...listeners })));
}

function resultOf({
  counts,
  endedBy,
  moments,
  ledger,
  cluster,
  livelockLogs,
  sabotaged,
  hints,
  sites,
  crash,
  readyAt,
  files,
  timeLimit,
}: UnjudgedRun): SpecResult {
  return {
    counts,
    endedBy,
    moments,
    ledger,
    cluster,
    livelockLogs,
    sabotaged,
    hints,
    sites,
    crash,
    readyAt,
    files,
    timeLimit,
  };
}
