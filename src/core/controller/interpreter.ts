import { HistoryBuilder } from '../../../histories/builder.ts';
import type { History } from '../../../histories/history.ts';
import type { Op } from '../../../histories/op.ts';
import { thrownBy } from '../errors/thrown.ts';
import { UsageError } from '../errors/usage-error.ts';
import { faultOfOp, type NodeId } from '../faults/fault.ts';
import type { Generator, GeneratorContext, Planned, Thread } from '../generator/generator.ts';
import type { Completion } from '../world/client.ts';
import { ClientProgramError } from '../world/client-program.ts';
import type { Nanos } from '../world/nanos.ts';
import type { RandomStream } from '../world/random.ts';
import { type Cancel, isSimulated, type Observation, type World } from '../world/world.ts';
import { ClientThread, type ClientThreadOptions } from './client-thread.ts';
import { invocationValue, marksOf, outcomeOf, tokenOf } from './outcome.ts';
import { errorMessage, settle } from './settle.ts';

/** The `f` of the nemesis operation that undoes every fault. All other values of `f` are fault kinds. */
export const HEAL = 'heal';

/** Called with each event as it is recorded; `stop` ends the run. */
// biome-ignore lint/suspicious/noConfusingVoidType: most listeners return nothing
export type EventListener = (event: Op) => void | 'stop';

export interface InterpreterOptions extends Pick<ClientThreadOptions, 'onConnectionError'> {
  readonly world: World;
  /** Number of client threads, not counting the nemesis. */
  readonly concurrency: number;
  /** How long to wait for a response before recording an operation as `info`. */
  readonly timeout: Nanos;
  readonly random: RandomStream;
  readonly onEvent?: EventListener | undefined;
  /** See `TestPlan.reroute`. */
  readonly reroute?: ((node: NodeId) => NodeId) | undefined;
}

/**
 * Whether an error indicates a bug in the client's code. Only simulated worlds qualify: on real connections, libraries
 * also throw these errors when a connection breaks.
 */
function mayBlameClient({ kind }: World, error: unknown): boolean {
  return isSimulated(kind) && (error instanceof TypeError || error instanceof ReferenceError);
}

function clientCrash(error: unknown): Observation {
  const { error: details, at = null, stack } = thrownBy(error);
  return { f: 'client/crash', value: { at, stack }, error: details };
}

const EMPTY_GENERATOR: Generator = { next: () => 'done' };

/**
 * Performs the operations of a generator and records the history. It runs only when an operation completes or the
 * generator's wake-up time arrives, so the history is as deterministic as the world.
 */
export class Interpreter {
  private readonly world: World;
  private readonly random: RandomStream;
  private readonly onEvent: EventListener | undefined;
  private readonly onConnectionError: InterpreterOptions['onConnectionError'];
  private reroute: InterpreterOptions['reroute'];
  private readonly builder = new HistoryBuilder();
  private clients: readonly ClientThread[] = [];
  private threads: readonly Thread[] = [];
  private readonly busy = new Set<Thread>();
  private free: readonly Thread[] = [];
  private generator = EMPTY_GENERATOR;
  private playing: { resolve(): void; reject(error: unknown): void } | null = null;
  private timer: { readonly time: Nanos; readonly cancel: Cancel } | null = null;
  private stopping = false;
  /** Whether `advance` is running. */
  private advancing = false;
  /** Observations not yet recorded. */
  private readonly observations: Observation[] = [];
  /** Whether observations are recorded outside of `play`: after its first call, unless it has failed. */
  private isRecording = false;
  private cancelFlush: Cancel | undefined;

  constructor(options: InterpreterOptions) {
    const { world } = options;
    this.world = world;
    this.random = options.random;
    this.onEvent = options.onEvent;
    this.onConnectionError = options.onConnectionError;
    this.setClients(options);
    world.sites?.onHold(() => this.wake());
    world.observe?.((observation) => {
      this.observations.push(observation);
      this.onObservation();
    });
  }

  /** Replaces the client threads, before the first operation. */
  setClients({
    concurrency,
    timeout,
    reroute,
  }: Pick<InterpreterOptions, 'concurrency' | 'timeout' | 'reroute'>): void {
    const { world, onConnectionError } = this;
    this.reroute = reroute;
    const threadIds = Array.from({ length: concurrency }, (_, thread) => thread);
    const onMistake: ClientThreadOptions['onMistake'] = (error, { surely } = { surely: false }) => {
      if (ClientProgramError.is(error))
        this.update(() => {
          throw new UsageError(error.message.split('\n'), { cause: error });
        });
      else if (surely || mayBlameClient(world, error)) this.observations.push(clientCrash(error));
    };
    this.clients = threadIds.map(
      (thread) => new ClientThread(world, { thread, concurrency, timeout, onMistake, onConnectionError }),
    );
    this.threads = [...threadIds, 'nemesis'];
    this.free = this.threads;
  }

  /** Whether `onEvent` has stopped the run. */
  get stopped(): boolean {
    return this.stopping;
  }

  /** The history so far. */
  history(): History {
    this.recordObservations();
    return this.builder.build();
  }

  /** Runs a generator until it is done and its operations have completed, or until the run is stopped. */
  play(generator: Generator): Promise<void> {
    return new Promise((resolve, reject) => {
      this.playing = { resolve, reject };
      this.isRecording = true;
      this.update(() => {
        this.generator = generator;
        this.recordObservations();
      });
    });
  }

  /** Polls the generator again, in case it has an operation earlier than it announced. */
  wake(): void {
    this.update(() => {});
  }

  /** Abandons the operations in flight and closes the clients' connections. */
  close(): void {
    for (const client of this.clients) client.close();
    this.busy.clear();
    this.free = this.threads;
  }

  /** Ends the history, and records why the world cannot continue. The operations in flight stay open, and the clients are left to `World.stop`. */
  abort(...reasons: Observation[]): void {
    this.endPlay();
    this.busy.clear();
    this.observations.push(...reasons);
    this.recordObservations();
  }

  private onObservation(): void {
    const flush = (): void => this.update(() => this.recordObservations());
    if (this.advancing) {
      // Avoid re-entry. The immediate effects of a fault follow its completion, unless the fault takes time.
      if (this.busy.has('nemesis')) this.cancelFlush ??= this.world.after(0, flush);
    } else if (this.playing !== null) flush();
    else if (this.isRecording) this.recordObservations();
  }

  /** Applies a state change, then starts any operations that are ready. An error in either step rejects `play`. */
  private update(change: () => void): void {
    if (this.playing === null) return;
    try {
      change();
      this.advancing = true;
      this.advance();
    } catch (error) {
      this.isRecording = false;
      this.endPlay()?.reject(error);
    } finally {
      this.advancing = false;
    }
  }

  /** Starts every operation that can begin now, and sets the timer for the next operation. */
  private advance(): void {
    for (;;) {
      const context = this.context();
      const step = this.generator.next(context);
      if (step === 'done') {
        this.wakeAt(undefined);
        if (this.busy.size === 0) this.endPlay()?.resolve();
        return;
      }
      if ('pending' in step) {
        this.wait(step.pending.until, context.time);
        return;
      }
      this.start(step.op);
    }
  }

  /**
   * Sets the wake-up timer. `polledAt` is the time at which the generator returned `until`; in real-time worlds
   * the clock has advanced since then.
   */
  private wait(until: Nanos | undefined, polledAt: Nanos): void {
    if (until === undefined && this.busy.size === 0)
      throw new Error(
        'the generator waits for an event, but no operation is in progress and it set no wake-up time',
      );
    if (until !== undefined && until <= polledAt)
      throw new Error(`the generator waits until ${until} ns, but the time is already ${polledAt} ns`);
    this.wakeAt(until);
  }

  private wakeAt(time: Nanos | undefined): void {
    if (this.timer?.time === time) return;
    this.timer?.cancel();
    this.timer = null;
    if (time === undefined) return;
    this.timer = { time, cancel: this.world.after(Math.max(0, time - this.world.now()), this.onTimer) };
  }

  private readonly onTimer = (): void => this.update(this.clearTimer);

  private readonly clearTimer = (): void => {
    this.timer = null;
  };

  private start(op: Planned): void {
    const { thread } = op;
    if (!this.free.includes(thread))
      throw new Error(`the generator gave an operation "${op.f}" to thread ${thread}, which is not free`);
    this.busy.add(thread);
    this.free = this.free.filter((other) => other !== thread);
    if (thread === 'nemesis') {
      this.record(op, undefined, { type: 'invoke', value: op.value });
      this.inject(op);
      return;
    }
    const { clientNodes } = this.world;
    const nodes = clientNodes ?? this.world.nodes;
    const intended = op.node ?? nodes[thread % nodes.length]!;
    const node = this.reroute?.(intended) ?? intended;
    if (clientNodes?.includes(node) === false)
      throw new Error(`the generator gave an operation "${op.f}" to ${node}, which has no clients`);
    const client = this.clients[thread]!;
    const invocation = client.prepare(op, node);
    const origin = { f: op.f, key: op.key, process: client.process, node };
    this.record(op, node, { type: 'invoke', value: invocationValue(op.value, origin) });
    if (this.stopping) return;
    client.perform(invocation, node, (completion) =>
      this.complete(op, node, () => {
        const outcome = outcomeOf(completion, origin);
        if (op.sessionScope !== undefined) client.keepToken(tokenOf(outcome, origin));
        return outcome;
      }),
    );
  }

  private inject(op: Planned): void {
    settle<unknown>(
      () => (op.f === HEAL ? this.world.healAll() : this.world.inject(faultOfOp(op.f, op.value))),
      (result) => this.complete(op, undefined, () => ({ type: 'info', value: result ?? null })),
      (error) => this.complete(op, undefined, () => ({ type: 'info', error: errorMessage(error) })),
    );
  }

  /** Records the completion that `getCompletion` returns. If it throws, `play` rejects. */
  private complete(op: Planned, node: NodeId | undefined, getCompletion: () => Completion): void {
    this.update(() => {
      const completion = getCompletion();
      this.busy.delete(op.thread);
      this.updateFree();
      this.record(op, completion.node ?? node, completion);
      if (completion.type === 'info' && op.thread !== 'nemesis') this.clients[op.thread]!.retire();
      if (op.thread === 'nemesis') this.recordObservations();
    });
  }

  private record(
    op: Planned,
    node: NodeId | undefined,
    details: Pick<Op, 'type'> & Pick<Completion, 'value' | 'error' | 'rejection'>,
  ): void {
    this.append({
      index: this.builder.length,
      time: this.world.now(),
      process: op.thread === 'nemesis' ? op.thread : this.clients[op.thread]!.process,
      type: details.type,
      f: op.f,
      value: details.value === undefined ? op.value : details.value,
      key: op.key,
      node,
      error: details.error,
      ...marksOf(details),
    });
  }

  /** Records observations of the world as `info` events of the nemesis. They complete no invocation. */
  private recordObservations(): void {
    this.cancelFlush?.();
    this.cancelFlush = undefined;
    for (const { f, node, value, error } of this.observations.splice(0))
      this.append({
        index: this.builder.length,
        time: this.world.now(),
        process: 'nemesis',
        type: 'info',
        f,
        value,
        node,
        error,
      });
  }

  private append(event: Op): void {
    this.builder.append(event);
    this.generator.observe?.(event, this.context());
    if (this.onEvent?.(event) === 'stop') this.stop();
  }

  /** Starts no more operations and ignores the clients' responses. Only the nemesis finishes its current operation. */
  private stop(): void {
    if (this.stopping) return;
    this.stopping = true;
    this.generator = EMPTY_GENERATOR;
    for (const client of this.clients) client.close();
    for (const thread of this.threads) if (thread !== 'nemesis') this.busy.delete(thread);
    this.updateFree();
  }

  private endPlay(): { resolve(): void; reject(error: unknown): void } | null {
    const { playing } = this;
    this.playing = null;
    this.generator = EMPTY_GENERATOR;
    this.wakeAt(undefined);
    return playing;
  }

  private updateFree(): void {
    this.free = this.threads.filter((thread) => !this.busy.has(thread));
  }

  private context(): GeneratorContext {
    const { random, clients, threads, free, world } = this;
    return {
      time: world.now(),
      random,
      nodes: world.clientNodes ?? world.nodes,
      concurrency: clients.length,
      threads,
      free,
    };
  }
}
