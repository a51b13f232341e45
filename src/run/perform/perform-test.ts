import { FailFast } from '../../../checkers/fail-fast.ts';
import { activity } from '../../core/controller/activity.ts';
import type { EventListener } from '../../core/controller/interpreter.ts';
import { runTest } from '../../core/controller/run-test.ts';
import { coverageOf } from '../../core/coverage/coverage.ts';
import { outsider } from '../../core/determinism/thread-state.ts';
import { type ResolvedSpec, resolveSpec, type SystemTest } from '../../core/spec/resolve.ts';
import { kindsIn } from '../../core/spec/script.ts';
import { randomOf } from '../../core/world/random.ts';
import { NO_STEERING } from '../../core/world/steering.ts';
import { isSimulated } from '../../core/world/world.ts';
import type { RunSpecRequest } from '../../worlds/hosts/worker-process/protocol.ts';
import { performInWorker, type WorkerListeners } from '../../worlds/hosts/worker-process/run-in-worker.ts';
import { seesInternals } from '../../worlds/node/realm/internals.ts';
import { surveyedWorld } from '../crash-points/surveyed-world.ts';
import { checkersOf, type Performed } from '../judging/judge.ts';
import { sabotageOf } from '../mutate/sabotage-of.ts';
import { sabotagedWorld } from '../mutate/sabotaged-world.ts';
import { registryWith } from '../user-files/registry-with.ts';
import { makeWorld } from '../worlds/make-world.ts';
import type { WorldListeners } from '../worlds/world-factory.ts';
import { performFunctionTest } from './perform-function-test.ts';
import { ProgramLedger } from './program-ledger.ts';
import { planFor } from './test-plan.ts';

export interface PerformListeners
  extends Omit<WorldListeners, 'coverage' | 'lineFileOf'>,
    Pick<WorkerListeners, 'onMessage' | 'nodeFlags'> {
  /** Whether the coverage of programs that are written for the simulator is noted, also in a run that is not steered. */
  readonly coverage?: boolean | undefined;
  /** Receives each event of the history; may answer `stop`. */
  readonly onEvent?: EventListener | undefined;
  /** Called when a run in a process of its own begins anew: its events so far count no more. */
  readonly onRestart?: (() => void) | undefined;
}

/**
 * Performs one test where it can run: in this thread, or in a process of its own. Nothing is judged yet. Throws a `UsageError` for a fault
 * that the world can't do.
 */
export async function performTest(
  resolved: ResolvedSpec,
  listeners: PerformListeners = {},
): Promise<Performed> {
  if (resolved.kind === 'function') return performFunctionTest(resolved, listeners);
  const { spec } = resolved;
  const needsProcess = resolved.servers || listeners.onMessage !== undefined;
  if (needsProcess && isSimulated(spec.world) && !seesInternals())
    return performInWorker({ module: import.meta.url, spec, folder: listeners.folder }, listeners);
  const ledger = new ProgramLedger();
  return performHere(resolved, listeners, ledger).finally(() => ledger.close());
}

async function performHere(
  resolved: SystemTest,
  listeners: PerformListeners,
  ledger: ProgramLedger,
): Promise<Performed> {
  const { spec } = resolved;
  const random = randomOf(spec.seed, spec.branch, spec.steering?.branches);
  const coverage = coverageOf(spec.steering ?? (listeners.coverage ? NO_STEERING : undefined));
  const { lineFileOf } = ledger;
  const sabotage = sabotageOf(spec);
  const { world: sabotaged, saboteur } = sabotagedWorld(
    ledger.watch(await makeWorld(resolved, random.fork('world'), { ...listeners, coverage, lineFileOf })),
    sabotage,
  );
  const { world, report } = surveyedWorld(sabotaged, spec);
  if (mayLosePower(resolved)) world.watchResponses?.();
  const failFast = new FailFast(spec.failFast ? checkersOf(resolved) : []);
  const onEvent = listeners.onEvent && outsider(listeners.onEvent);
  const { history, artifacts } = await runTest({
    ...planFor(resolved, world, random, coverage),
    onEvent(op) {
      ledger.onEvent(op);
      return onEvent?.(op) === 'stop' ? 'stop' : failFast.onEvent(op);
    },
  });
  const findings = world.findings?.();
  for (const spot of findings?.blindSpots ?? []) ledger.addBlindSpot(spot);
  return {
    history,
    counts: { ...activity(history), ...artifacts.counts },
    endedBy: failFast.end,
    moments: coverage?.moments,
    images: artifacts.images,
    ledger: ledger.verdicts(history),
    sabotaged: saboteur?.log,
    hints: findings?.hints,
    crash: report(),
  };
}

function mayLosePower({ spec, nemeses }: SystemTest): boolean {
  const kinds = nemeses.map(({ nemesis, parameters }) => nemesis.uses(parameters, spec.model));
  return (spec.script === undefined ? kinds : [kindsIn(spec.script)]).some((used) =>
    used.has('disk/lose-unsynced'),
  );
}

/** Performs a spec in the process of its own that `performTest` has asked: one that sees Node's internal bindings. */
export async function perform(
  { spec, folder }: RunSpecRequest,
  listeners: Pick<PerformListeners, 'onEvent' | 'onHappening' | 'halt'>,
): Promise<Pick<Performed, 'counts' | 'endedBy' | 'moments' | 'ledger' | 'sabotaged' | 'hints' | 'crash'>> {
  const resolved = resolveSpec(spec, await registryWith(spec));
  const { counts, endedBy, moments, ledger, sabotaged, hints, crash } = await performTest(resolved, {
    folder,
    ...listeners,
  });
  return { counts, endedBy, moments, ledger, sabotaged, hints, crash };
}
