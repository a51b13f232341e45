import { Interpreter } from '../../../core/controller/interpreter.ts';
import type { NodeId } from '../../../core/faults/fault.ts';
import type { Generator, Planned, Thread } from '../../../core/generator/generator.ts';
import { timeLimit } from '../../../core/generator/limits.ts';
import { stagger } from '../../../core/generator/pace.ts';
import { onClients } from '../../../core/generator/threads.ts';
import { map } from '../../../core/generator/transform.ts';
import type { Client, Completion } from '../../../core/world/client.ts';
import { MILLISECOND, MINUTE, type Nanos, SECOND } from '../../../core/world/nanos.ts';
import type { CheckClients } from './check-clients.ts';
import type { Demand, Demands } from './demands.ts';
import type { OperationKinds } from './operation-kinds.ts';
import type { RunState } from './run-state.ts';

/** The workload pauses after this many failures or this much time, so that the failed operations can be repeated. */
export const BATCH = { failures: 12, time: 30 * SECOND };

/** Each attempt has its own timeout, so an operation needs none. */
const NO_TIMEOUT: Nanos = 24 * 60 * MINUTE;

/** The longest time for which an operation that may conflict delays the next one. */
const TURN: Nanos = 50 * MILLISECOND;

/** Makes the generator begin a new session. */
const ABANDONED: Completion = { type: 'info' };

/** A batch ends after skipping this many operations. */
const MAX_SKIPPED = 300;

export interface Load {
  readonly count: number;
  /** Selects the operations to send. The generator sees the others fail. */
  readonly filter?: (op: Planned) => boolean;
  /** The demand that these operations are meant to meet. They open no further demands. */
  readonly demand?: Demand;
  readonly isPaced?: boolean;
  /** Redirects each operation to another key. */
  readonly change?: ((op: Planned) => Planned) | undefined;
}

/** Sends further operations of a run's workload, and records the ones that fail as demands. */
export class ContinuedWorkload {
  private readonly state: RunState;
  private readonly clients: CheckClients;
  private readonly demands: Demands;
  /** The node for each thread's next session, after a node has failed its previous session. */
  private readonly sessionNodes = new Map<Thread, NodeId>();
  private readonly startedThreads = new Set<Thread>();

  constructor(state: RunState, clients: CheckClients, demands: Demands) {
    this.state = state;
    this.clients = clients;
    this.demands = demands;
  }

  /** Sends further operations of the workload at full speed, without waiting for a failed one. Returns their number. */
  async send({ count, filter, demand, isPaced, change }: Load): Promise<number> {
    const { state } = this;
    const { kinds } = state.baseline;
    const workload = withoutConflicts(kinds, state.continueWorkload());
    const paced = isPaced ? stagger(SECOND / state.test.spec.rate, workload) : workload;
    const keyed = change ? map(change, paced) : paced;
    let [sent, skipped, failures] = [0, 0, 0];
    const isOver = (): boolean => sent >= count || skipped >= MAX_SKIPPED || failures >= BATCH.failures;
    const limited: Generator = {
      next: (context) => (isOver() || (demand && this.demands.isMet(demand)) ? 'done' : keyed.next(context)),
      observe: workload.observe?.bind(workload),
    };
    await playAside(state, timeLimit(BATCH.time, limited), async (op, home) => {
      const isSession = kinds.needsSession(op.f);
      // The generator may be in the middle of a sequence that needs the thread's former connection.
      if (!this.startedThreads.has(op.thread) && (isSession || kinds.isUserWorkload)) {
        this.startedThreads.add(op.thread);
        return ABANDONED;
      }
      if (filter?.(op) === false) {
        skipped++;
        return { type: 'fail', error: 'skipped' };
      }
      sent++;
      const target = this.targetOf(op, home, demand);
      const attempts = isSession
        ? [await this.clients.send(op, target)]
        : await this.clients.sendToAny(op, target);
      const { error, completion, node } = attempts.at(-1)!;
      if (demand ? error !== undefined : this.demands.note(op, target, attempts)) failures++;
      if (error === undefined) return { node, ...completion };
      const { liveNodes } = state;
      if (isSession)
        this.sessionNodes.set(op.thread, liveNodes[(liveNodes.indexOf(node) + 1) % liveNodes.length]!);
      return isSession || attempts.some((attempt) => attempt.completion.type === 'info')
        ? ABANDONED
        : completion;
    });
    return sent;
  }

  /** The node that gets an operation first. */
  private targetOf(op: Planned, home: NodeId, demand: Demand | undefined): NodeId {
    const { clients, state } = this;
    const { baseline, liveNodes } = state;
    const kind = baseline.kinds.kindOf(op);
    const connected = clients.nodeOf(op.thread);
    const preferred = baseline.kinds.needsSession(op.f)
      ? [connected, this.sessionNodes.get(op.thread)]
      : clients.refuses(kind, home) && (baseline.dutyOf(kind) ?? 'some node') === 'some node'
        ? [clients.serverOf(kind), connected]
        : [];
    const nodes = [demand?.isPinned ? demand.target : undefined, op.node, ...preferred, home, liveNodes[0]];
    return nodes.find((node) => liveNodes.includes(node!))!;
  }
}

/** Sends transactions and requests for locks one at a time, since most of them would fail at full speed. */
function withoutConflicts(kinds: OperationKinds, generator: Generator): Generator {
  let turn: { readonly thread: Thread; readonly until: Nanos } | undefined;
  return {
    next(context) {
      if (turn !== undefined && context.time < turn.until && !context.free.includes(turn.thread))
        return { pending: { until: turn.until } };
      const step = generator.next(context);
      if (step === 'done' || 'pending' in step) return step;
      const mayConflict = kinds.mayConflict(kinds.kindOf(step.op)) || kinds.takesLock(step.op.f);
      turn = mayConflict ? { thread: step.op.thread, until: context.time + TURN } : undefined;
      return step;
    },
    observe: generator.observe?.bind(generator),
  };
}

/** Plays a generator outside the run's history. `perform` receives each operation with the node that it is meant for. */
export function playAside(
  { world, test, recoveryRandom }: RunState,
  generator: Generator,
  perform: (op: Planned, node: NodeId) => Promise<Completion>,
): Promise<void> {
  return new Promise((resolve, reject) => {
    // The interpreter would record an error of `perform` as the outcome of the operation.
    const abort = (error: unknown): Promise<never> => {
      interpreter.close();
      reject(error);
      return new Promise(() => {});
    };
    const client = (target: NodeId = ''): Client => ({
      open: async (node) => void (target = node),
      invoke: (op) => perform(op as Planned, target).catch(abort),
      close: async () => {},
    });
    // The run's own interpreter keeps recording the world's events.
    const { observe, sites, ...unobserved } = world;
    const interpreter = new Interpreter({
      world: { ...unobserved, client: () => client() },
      concurrency: test.spec.concurrency,
      timeout: NO_TIMEOUT,
      random: recoveryRandom,
    });
    interpreter.play(onClients(generator)).then(resolve, reject);
  });
}
