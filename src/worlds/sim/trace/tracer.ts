import { AsyncLocalStorage } from 'node:async_hooks';
import { format } from 'node:util';
import { jsonOf } from '../../../../histories/plain-value.ts';
import { thrownBy } from '../../../core/errors/thrown.ts';
import type { Fault, NodeId } from '../../../core/faults/fault.ts';
import {
  CONSOLE_LEVELS,
  type Endpoint,
  type Happening,
  type HappeningListener,
} from '../../../core/world/happening.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { Disk, Effect, NodeProgram } from '../../../core/world/node-program.ts';
import type { Observation } from '../../../core/world/world.ts';
import type { Sync } from '../disk.ts';
import { ANSWER, DELIVER, type EventQueue, REQUEST, SYNCED, TIMER } from '../event-queue.ts';
import { type Answer, contentOf, type Request } from '../requests.ts';
import { stateOf } from './state-of.ts';

type Program = NodeProgram<unknown, unknown>;

const HANDLERS = ['onStart', 'onMessage', 'onRequest', 'onTimer', 'onSynced', 'onMember'] as const;

/** The part of a simulation that a tracer reads. */
interface TracedSimulation {
  readonly now: Nanos;
  readonly queue: EventQueue;
  readonly nodeIds: readonly NodeId[];
  /** The process number that a client has in the history. */
  processOf(client: number): number;
}

type PayloadListener = (
  from: Endpoint,
  to: Endpoint,
  content: unknown,
  bytes: Uint8Array | undefined,
  isDelivered: boolean,
) => void;

/** Fields of a program, by name. */
type ProgramState = Readonly<Record<string, unknown>>;

/** The last reported state of a program, as an object and as serialized values. */
interface ReportedState {
  readonly state: ProgramState | undefined;
  readonly texts: Map<string, string>;
}

/** An event of the trace without its time. */
type Untimed<H = Happening> = H extends Happening ? Omit<H, 'time'> : never;

/**
 * Passes each event of a simulation to a listener as it happens. The tracer draws no random numbers and queues no events, so a run
 * is the same with and without it.
 */
export class Tracer {
  /** Receives each message when it is delivered or dropped, with all its bytes if it is a packet. */
  onPayload: PayloadListener | undefined;
  private readonly sim: TracedSimulation;
  private readonly listener: HappeningListener;
  private readonly watchesStates: boolean;
  private messages = 0;
  /** Maps the sequence number of each queued delivery event to its message number in the trace. */
  private readonly inFlight = new Map<number, number>();
  /** The node whose handler is running, even across an `await`. */
  private readonly currentNode = new AsyncLocalStorage<NodeId>();
  private readonly reported = new Map<NodeId, ReportedState>();

  constructor(sim: TracedSimulation, listener: HappeningListener, watchesStates: boolean) {
    this.sim = sim;
    this.listener = listener;
    this.watchesStates = watchesStates;
  }

  record(event: Untimed): void {
    this.listener({ time: this.sim.now, ...event } as Happening);
  }

  /** Records a send. Call it immediately after the message is queued or lost. */
  sent(from: Endpoint, to: Endpoint, arrives: number | null, content: unknown): void {
    const message = ++this.messages;
    if (arrives !== null) this.inFlight.set(this.sim.queue.newest, message);
    this.record({ what: 'sent', message, from, to, arrives, content });
    if (arrives === null) this.onPayload?.(from, to, content, undefined, false);
  }

  /** Tracks a message that was requeued because its receiver was paused. `order` is its previous sequence number. */
  postponed(order: number): void {
    const message = this.inFlight.get(order);
    if (message === undefined) return;
    this.inFlight.delete(order);
    this.inFlight.set(this.sim.queue.newest, message);
  }

  /** Records an event of the queue that is about to take effect. */
  performs(kind: number, a: number, b: number, payload: unknown): void {
    const { sim } = this;
    const node = sim.nodeIds[a]!;
    if (kind === DELIVER) this.received(sim.nodeIds[b]!, node, payload);
    else if (kind === REQUEST) this.received(sim.processOf(b), node, (payload as Request).query);
    else if (kind === ANSWER) this.received(sim.nodeIds[b]!, sim.processOf(a), contentOf(payload as Answer));
    else if (kind === TIMER) this.record({ what: 'timer', node, name: payload as string });
    else if (kind === SYNCED) {
      const { sync } = payload as { readonly sync: Sync };
      this.record({ what: 'synced', node, tag: sync.tag, ...(sync.fails ? { error: 'EIO' } : {}) });
    }
  }

  injected(fault: Fault, answer: unknown): void {
    this.record({ what: 'fault', fault, answer: answer ?? null });
  }

  /** Records that a program has crashed or stopped by itself. */
  ended({ f, node, value, error }: Observation): void {
    if (f === 'process/stop') this.record({ what: 'stopped', node, reason: String(value) });
    else {
      const { at, stack } = value as { readonly at: string | null; readonly stack: readonly string[] };
      this.record({ what: 'crashed', node, error: error!, at, stack });
    }
  }

  /** Creates a node's program, and wraps its handlers for tracing. */
  watched(node: NodeId, createProgram: () => Program): Program {
    const program = this.currentNode.run(node, createProgram);
    const report = () => this.reportState(node, program);
    this.reported.delete(node);
    const handlers = HANDLERS.flatMap((name) => {
      const handler = program[name] as ((...args: unknown[]) => Effect) | undefined;
      if (handler === undefined) return [];
      const watched = (...args: unknown[]): Effect => {
        const effect = this.currentNode.run(node, () => handler.apply(program, args));
        if (effect instanceof Promise) effect.then(report, report);
        report();
        return effect;
      };
      return [[name, watched] as const];
    });
    return {
      ...(Object.fromEntries(handlers) as unknown as Program),
      leads: () => program.leads?.() ?? false,
    };
  }

  /** Wraps a disk to record its changes. */
  watchedDisk(node: NodeId, disk: Disk): Disk {
    const watch =
      (call: 'append' | 'write' | 'rename' | 'remove' | 'sync') =>
      (file: string, data?: string): void => {
        const what = { what: 'disk', node, call, file, ...(data === undefined ? {} : { data }) } as const;
        try {
          disk[call](file, data!);
        } catch (error) {
          this.record({ ...what, error: String(error) });
          throw error;
        }
        this.record(what);
      };
    return {
      ...disk,
      append: watch('append'),
      write: watch('write'),
      rename: watch('rename'),
      remove: watch('remove'),
      sync: watch('sync'),
    };
  }

  /** Records the output of `console` instead of printing it, until the returned function is called. */
  captureConsole(): () => void {
    const before = CONSOLE_LEVELS.map((level) => [level, console[level]] as const);
    for (const [level] of before)
      console[level] = (...args: unknown[]) =>
        this.record({ what: 'console', node: this.currentNode.getStore(), level, text: format(...args) });
    return () => {
      for (const [level, original] of before) console[level] = original;
    };
  }

  private received(from: Endpoint, to: Endpoint, content: unknown): void {
    const { order } = this.sim.queue;
    const message = this.inFlight.get(order)!;
    this.inFlight.delete(order);
    this.record({ what: 'received', message, from, to, content });
    this.onPayload?.(from, to, content, undefined, true);
  }

  private reportState(node: NodeId, program: Program): void {
    if (!this.watchesStates) return;
    const allSizes: Record<string, number> = {};
    const state = stateOrError('state()', () => stateOf(program, allSizes));
    const leads = stateOrError('leads()', () =>
      program.leads === undefined ? {} : { leads: program.leads() },
    );
    const { state: before, texts } = this.reported.get(node) ?? { state: undefined, texts: new Map() };
    this.reported.set(node, { state, texts });
    const changed: Record<string, unknown> = {};
    const sizes: Record<string, number> = {};
    for (const [name, value] of Object.entries(before === state ? leads : { ...state, ...leads })) {
      // JSON encoding of primitives would dominate the cost, so it is used only for objects.
      const text = typeof value === 'object' ? jsonOf(value) : String(value);
      if (texts.get(name) === text) continue;
      texts.set(name, text);
      changed[name] = value;
      if (allSizes[name] !== undefined) sizes[name] = allSizes[name];
    }
    if (Object.keys(changed).length === 0) return;
    this.record({ what: 'state', node, changed, ...(Object.keys(sizes).length > 0 && { sizes }) });
  }
}

/** Reads a program's state. An exception must not change the run, so it is shown in place of the state. */
function stateOrError(call: string, read: () => ProgramState): ProgramState {
  try {
    return read();
  } catch (error) {
    return { [call]: `threw ${thrownBy(error).error}` };
  }
}
