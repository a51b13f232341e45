import { HistoryBuilder } from '../../../histories/builder.ts';
import type { History } from '../../../histories/history.ts';
import type { Op } from '../../../histories/op.ts';
import { thrownBy } from '../errors/thrown.ts';
import { faultOfOp, type NodeId } from '../faults/fault.ts';
import type { Generator, GeneratorContext, Planned, Thread } from '../generator/generator.ts';
import type { Completion } from '../world/client.ts';
import type { Nanos } from '../world/nanos.ts';
import type { RandomStream } from '../world/random.ts';
import { type Cancel, isSimulated, type Observation, type World } from '../world/world.ts';
import { ClientThread, type ClientThreadOptions } from './client-thread.ts';
import { askedValue, outcomeOf } from './outcome.ts';
import { errorMessage, settle } from './settle.ts';

/** The function of the nemesis that undoes every fault; its other functions are kinds of faults. */
export const HEAL = 'heal';

/** Called with each event as it is recorded; `stop` ends the run. */
// biome-ignore lint/suspicious/noConfusingVoidType: most listeners return nothing
export type EventListener = (event: Op) => void | 'stop';

export interface InterpreterOptions {
  readonly world: World;
  /** Client threads; the nemesis comes on top. */
  readonly concurrency: number;
  /** After how long without an answer an operation's outcome counts as unknown. */
  readonly timeout: Nanos;
  readonly random: RandomStream;
  readonly onEvent?: EventListener | undefined;
}

/**
 * Whether an error shows a mistake in the code of a client, which no system under test can cause. Where connections are real,
 * libraries throw such errors too when one breaks.
 */
function mayBlameClient({ kind }: World, error: unknown): boolean {
  return isSimulated(kind) && (error instanceof TypeError || error instanceof ReferenceError);
}

function clientCrash(error: unknown): Observation {
  const { error: what, at = null, stack } = thrownBy(error);
  return { f: 'client/crash', value: { at, stack }, error: what };
}

const NOTHING: Generator = { next: () => 'done' };

/**
 * Performs the operations of a generator and records the history. It acts when an operation has ended or when the time has
 * come that the generator waits for, and at no other time; so the history is as deterministic as the world is.
 */
export class Interpreter {
  private readonly world: World;
  private readonly random: RandomStream;
  private readonly onEvent: EventListener | undefined;
  private readonly builder = new HistoryBuilder();
  private readonly clients: readonly ClientThread[];
  private readonly threads: readonly Thread[];
  private readonly busy = new Set<Thread>();
  private free: readonly Thread[];
  private generator = NOTHING;
  private played: { resolve(): void; reject(error: unknown): void } | null = null;
  private alarm: { readonly time: Nanos; readonly cancel: Cancel } | null = null;
  private stopping = false;
  /** Whether a generator is at work. */
  private advancing = false;
  /** Observations of the world while the nemesis injects a fault: the completion of the fault must follow its invocation. */
  private readonly noticed: Observation[] = [];

  constructor({ world, concurrency, timeout, random, onEvent }: InterpreterOptions) {
    this.world = world;
    this.random = random;
    this.onEvent = onEvent;
    const numbers = Array.from({ length: concurrency }, (_, thread) => thread);
    const onMistake: ClientThreadOptions['onMistake'] = (error, { surely } = { surely: false }) => {
      if (surely || mayBlameClient(world, error)) this.noticed.push(clientCrash(error));
    };
    this.clients = numbers.map(
      (thread) => new ClientThread(world, { thread, concurrency, timeout, onMistake }),
    );
    this.threads = [...numbers, 'nemesis'];
    this.free = this.threads;
    world.observe?.((observation) => {
      this.noticed.push(observation);
      // The nemesis may look at a node that crashes thereupon.
      if (!this.advancing) this.act(() => this.recordNoticed());
    });
  }

  /** Whether the listener to events has stopped the run. */
  get stopped(): boolean {
    return this.stopping;
  }

  /** The history so far. */
  history(): History {
    this.recordNoticed();
    return this.builder.build();
  }

  /** Plays a generator until it is done and its operations have ended, or until the run is stopped. */
  play(generator: Generator): Promise<void> {
    return new Promise((resolve, reject) => {
      this.played = { resolve, reject };
      this.act(() => {
        this.generator = generator;
        this.recordNoticed();
      });
    });
  }

  /** Asks the generator again, which may have an operation sooner than it said. */
  wake(): void {
    this.act(() => {});
  }

  /** Drops the operations under way and closes the clients' connections. */
  close(): void {
    for (const client of this.clients) client.close();
    this.busy.clear();
    this.free = this.threads;
  }

  /** Applies a change, then starts what can begin; an error of either ends the play. */
  private act(change: () => void): void {
    if (this.played === null) return;
    try {
      change();
      this.advancing = true;
      this.advance();
    } catch (error) {
      this.end()?.reject(error);
    } finally {
      this.advancing = false;
    }
  }

  /** Starts every operation that can begin now, and sets the alarm for the next one. */
  private advance(): void {
    for (;;) {
      const context = this.context();
      const step = this.generator.next(context);
      if (step === 'done') {
        this.wakeAt(undefined);
        if (this.busy.size === 0) this.end()?.resolve();
        return;
      }
      if ('pending' in step) {
        this.wait(step.pending.until, context.time);
        return;
      }
      this.start(step.op);
    }
  }

  /** `asked`: time at which the generator gave `until`; where time is real, it has gone on since. */
  private wait(until: Nanos | undefined, asked: Nanos): void {
    if (until === undefined && this.busy.size === 0)
      throw new Error('the generator waits for an event, but nothing is under way and it names no time');
    if (until !== undefined && until <= asked)
      throw new Error(`the generator waits until ${until} ns, but it is ${asked} ns already`);
    this.wakeAt(until);
  }

  private wakeAt(time: Nanos | undefined): void {
    if (this.alarm?.time === time) return;
    this.alarm?.cancel();
    this.alarm = null;
    if (time === undefined) return;
    this.alarm = { time, cancel: this.world.after(Math.max(0, time - this.world.now()), this.onAlarm) };
  }

  private readonly onAlarm = (): void => this.act(this.forgetAlarm);

  private readonly forgetAlarm = (): void => {
    this.alarm = null;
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
    const node = op.node ?? this.world.nodes[thread % this.world.nodes.length]!;
    const client = this.clients[thread]!;
    const whose = { f: op.f, key: op.key, process: client.process, node };
    this.record(op, node, { type: 'invoke', value: askedValue(op.value, whose) });
    if (this.stopping) return;
    client.perform(op, node, (completion) => this.complete(op, node, () => outcomeOf(completion, whose)));
  }

  private inject(op: Planned): void {
    settle<unknown>(
      () => (op.f === HEAL ? this.world.healAll() : this.world.inject(faultOfOp(op.f, op.value))),
      (answer) => this.complete(op, undefined, () => ({ type: 'info', value: answer ?? null })),
      (error) => this.complete(op, undefined, () => ({ type: 'info', error: errorMessage(error) })),
    );
  }

  /** Records the completion that `ended` returns; an error that it throws ends the play. */
  private complete(op: Planned, node: NodeId | undefined, ended: () => Completion): void {
    this.act(() => {
      const completion = ended();
      this.busy.delete(op.thread);
      this.updateFree();
      this.record(op, completion.node ?? node, completion);
      if (completion.type === 'info' && op.thread !== 'nemesis') this.clients[op.thread]!.retire();
      if (op.thread === 'nemesis') this.recordNoticed();
    });
  }

  private record(
    op: Planned,
    node: NodeId | undefined,
    what: Pick<Op, 'type' | 'error'> & { readonly value?: unknown },
  ): void {
    this.append({
      index: this.builder.length,
      time: this.world.now(),
      process: op.thread === 'nemesis' ? op.thread : this.clients[op.thread]!.process,
      type: what.type,
      f: op.f,
      value: what.value === undefined ? op.value : what.value,
      key: op.key,
      node,
      error: what.error,
    });
  }

  /** Records observations of the world as completions of the nemesis, without an invocation. */
  private recordNoticed(): void {
    if (this.busy.has('nemesis')) return;
    for (const { f, node, value, error } of this.noticed.splice(0))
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

  /** Nothing new begins, and clients are no longer listened to; only the nemesis finishes what it is doing. */
  private stop(): void {
    if (this.stopping) return;
    this.stopping = true;
    this.generator = NOTHING;
    for (const client of this.clients) client.close();
    for (const thread of this.threads) if (thread !== 'nemesis') this.busy.delete(thread);
    this.updateFree();
  }

  private end(): { resolve(): void; reject(error: unknown): void } | null {
    const { played } = this;
    this.played = null;
    this.generator = NOTHING;
    this.wakeAt(undefined);
    return played;
  }

  private updateFree(): void {
    this.free = this.threads.filter((thread) => !this.busy.has(thread));
  }

  private context(): GeneratorContext {
    const { random, clients, threads, free, world } = this;
    return { time: world.now(), random, nodes: world.nodes, concurrency: clients.length, threads, free };
  }
}
