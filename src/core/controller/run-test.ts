import type { History } from '../../../histories/history.ts';
import type { Op } from '../../../histories/op.ts';
import { CostError } from '../errors/cost-error.ts';
import { LivelockError } from '../errors/livelock-error.ts';
import { StartError, UnsupportedStartError } from '../errors/start-error.ts';
import type { NodeId } from '../faults/fault.ts';
import { type Bursts, inBursts } from '../generator/bursts.ts';
import { any } from '../generator/choice.ts';
import type { Generator, Planned } from '../generator/generator.ts';
import { changingTimeLimit, timeLimit, untilEvent } from '../generator/limits.ts';
import type { LoadControl } from '../generator/load-control.ts';
import { once } from '../generator/operations.ts';
import { sleep, stagger } from '../generator/pace.ts';
import { phases } from '../generator/sequence.ts';
import { onClients, onNemesis } from '../generator/threads.ts';
import { map, withRandom } from '../generator/transform.ts';
import { type Nanos, SECOND } from '../world/nanos.ts';
import type { RandomStream } from '../world/random.ts';
import type { TracedArtifacts, World } from '../world/world.ts';
import { hasBootCrash } from './boot-crash.ts';
import { branching } from './branching.ts';
import type { ConnectionErrorListener } from './client-thread.ts';
import { type EventListener, HEAL, Interpreter } from './interpreter.ts';
import type { Steerer } from './steering/steerer.ts';

/** The input of `runTest`: a world, generators and the timing of each phase. */
export interface TestPlan {
  /** The world that runs the system and injects the faults. */
  readonly world: World;
  /** Generator of the clients' operations. */
  readonly workload: Generator;
  /** Wraps the paced clients in a generator that also observes the nemesis. */
  readonly aroundClients?: ((clients: Generator) => Generator) | undefined;
  /** Generator of the final reads. It observes the whole run. */
  readonly finale: Generator;
  /** Wraps the final reads in a generator that also observes the nemesis. */
  readonly aroundFinale?: ((finale: Generator) => Generator) | undefined;
  /** Called after the final reads, unless the run was stopped. `disconnect` closes the clients' connections. */
  readonly afterFinale?: ((disconnect: () => void) => Promise<void>) | undefined;
  /** Generator of faults, or null for none. */
  readonly nemesis: Generator | null;
  /** Adjusts the timing of the nemesis's faults during a guided search. */
  readonly steerer?: Steerer | undefined;
  /** Returns the node that receives an operation in place of this node. Default: the same node. */
  readonly reroute?: ((node: NodeId) => NodeId) | undefined;
  /** Number of client threads. */
  readonly concurrency: number;
  /** Total operations per second, or null if the workload paces itself. */
  readonly rate: number | null;
  /** Groups the operations into bursts, at the same mean rate. Default: they are evenly spaced. */
  readonly bursts?: Bursts | undefined;
  /** Holds the nemeses' requests for further operations, or for none. */
  readonly load?: LoadControl | undefined;
  /** How long the workload and the nemesis run. */
  readonly timeLimit: Nanos;
  /** Returns the current time limit, if it may be lowered during the run. */
  readonly timeLimitAfter?: ((elapsed: Nanos) => Nanos) | undefined;
  /** Receives each event, and returns true to end the faults before the time limit. */
  readonly endsFaults?: ((event: Op) => boolean) | undefined;
  /** How long the workload continues after all faults are healed. */
  readonly recovery: Nanos;
  /** Transforms each operation that is invoked after healing. */
  readonly afterHealing?: ((operation: Planned) => Planned) | undefined;
  /** Quiet time before the final reads. */
  readonly settle: Nanos;
  /** How long to wait for a response before recording an operation as `info`. */
  readonly timeout: Nanos;
  readonly random: RandomStream;
  /** Receives each event. If it returns `stop`, the run heals the world and skips the remaining phases. */
  readonly onEvent?: EventListener | undefined;
  readonly onConnectionError?: ConnectionErrorListener | undefined;
  /** Returns the plan whose clients start once the world is ready. A run that resumes a snapshot has another plan by then. */
  readonly resumed?: (() => TestPlan) | undefined;
  /** Replaces `generatorOf` for this plan. */
  readonly generator?: ((wake: () => void) => Generator) | undefined;
}

interface TestRun {
  readonly history: History;
  readonly artifacts: TracedArtifacts;
  /** Why the servers did not start, if the history records that as a crash. */
  readonly startError?: string | undefined;
}

/**
 * Runs one test in phases: workload under faults, healing, recovery, a quiet period, final reads. Rejects if
 * the world, a generator or `onEvent` throws. Errors of the system and its clients are recorded in the
 * history instead.
 */
export async function runTest(plan: TestPlan): Promise<TestRun> {
  const { world } = plan;
  const interpreter = new Interpreter(plan);
  let startError: string | undefined;
  try {
    await world.run(async () => {
      const failure = await tryStart(world, interpreter);
      if (failure === undefined) return playAll(plan, interpreter);
      if (!(failure instanceof UnsupportedStartError)) startError = failure.message;
      interpreter.close();
    });
  } catch (error) {
    if (error instanceof LivelockError) interpreter.abort(error.event);
    else if (error instanceof CostError) interpreter.abort();
    else {
      // Ignore errors from `stop`: after a failure the world may be unable to stop, and the original error matters more.
      await world.stop().catch(() => {});
      throw error;
    }
  }
  const { trace = [], ...artifacts } = await world.stop();
  return { history: interpreter.history(), artifacts: { ...artifacts, trace }, startError };
}

/** Starts the world. Returns the error if a server has crashed or needs an unsupported feature, which the history then records. */
async function tryStart(world: World, interpreter: Interpreter): Promise<StartError | undefined> {
  try {
    await world.start();
    return undefined;
  } catch (error) {
    if (error instanceof UnsupportedStartError) return error;
    const mayBeCrash = error instanceof StartError && !(error instanceof LivelockError);
    if (mayBeCrash && hasBootCrash(interpreter.history(), error.message)) return error;
    throw error;
  }
}

async function playAll(plan: TestPlan, interpreter: Interpreter): Promise<void> {
  try {
    const wake = () => interpreter.wake();
    if (plan.resumed) interpreter.setClients(plan.resumed());
    await interpreter.play(plan.generator?.(wake) ?? generatorOf(plan, wake));
    if (interpreter.stopped) await interpreter.play(heal());
    else if (plan.afterFinale !== undefined) await plan.afterFinale(() => interpreter.close());
  } finally {
    interpreter.close();
  }
}

/** Returns the generator of all phases of a plan. `wake` makes the interpreter poll it again. */
export function generatorOf(plan: TestPlan, wake: () => void): Generator {
  const clients = pacedClients(plan);
  // Liveness checks need operations throughout the recovery phase, so that phase is paced evenly, without bursts.
  // `continued` has no `observe`, because the first phase already passes every event to the clients' generator.
  const evenlyPaced =
    plan.bursts === undefined
      ? clients
      : pacedClients({ ...plan, bursts: undefined, random: plan.random.fork('recovery') });
  const continued: Generator = {
    next: (context) => (plan.load?.staysSuspended ? { pending: {} } : evenlyPaced.next(context)),
  };
  const recovery = timeLimit(
    plan.recovery,
    plan.afterHealing ? map(plan.afterHealing, continued) : continued,
  );
  const faults = faultPhase(plan, clients, wake);
  return phases(
    plan.endsFaults ? untilEvent(plan.endsFaults, faults) : faults,
    heal(),
    recovery,
    sleep(plan.settle),
    finalReads(plan),
  );
}

/** The workload has its own random stream, so adding or removing a fault does not change its draws. */
function pacedClients(plan: TestPlan): Generator {
  const clients = onClients(withRandom(plan.random.fork('workload'), paced(plan)));
  return plan.aroundClients?.(clients) ?? clients;
}

function paced({ workload, rate, bursts }: TestPlan): Generator {
  if (rate === null) return workload;
  return bursts === undefined ? stagger(SECOND / rate, workload) : inBursts(bursts, workload);
}

function faultPhase(plan: TestPlan, clients: Generator, wake: () => void): Generator {
  const { nemesis, steerer, timeLimitAfter = () => plan.timeLimit, random } = plan;
  if (nemesis === null) return changingTimeLimit(timeLimitAfter, clients);
  const steered = steerer?.steer(nemesis, wake) ?? nemesis;
  const seeded = withRandom(random.fork('nemesis'), branching(random.branch, steered));
  const controlled = plan.load?.apply(clients, plan.workload, random.fork('requested'));
  return changingTimeLimit(timeLimitAfter, any(controlled ?? clients, onNemesis(seeded)));
}

function heal(): Generator {
  return onNemesis(once({ f: HEAL, value: null }));
}

function finalReads({ finale, aroundFinale, random }: TestPlan): Generator {
  const reads = onClients(withRandom(random.fork('finale'), finale));
  return aroundFinale?.(reads) ?? reads;
}
