import { HistoryBuilder } from '../../../../histories/builder.ts';
import type { History } from '../../../../histories/history.ts';
import { nearestKey, nearestValue } from '../../../../histories/nearest-value.ts';
import type { Key, Op } from '../../../../histories/op.ts';
import type { EventListener } from '../../controller/interpreter.ts';
import { thrownBy } from '../../errors/thrown.ts';
import type { Fault } from '../../faults/fault.ts';
import type { Completion, Invocation } from '../../world/client.ts';
import type { Nanos } from '../../world/nanos.ts';
import type { Observation } from '../../world/world.ts';
import { ValueFlaws } from './value-flaws.ts';

/** A process of the test by its identity: a program, or the name of a host for which functions of the test act. */
export type Actor = object | string;

/** Operations that take and return locks, as the checkers of locks know them. */
const ACQUIRE = 'acquire';
const RELEASE = 'release';

/** An event that the code of a test or a program reports, with the calls that led to it. */
export interface Note {
  readonly f: string;
  readonly value: object;
  readonly stack?: string | undefined;
}

/** An operation under way. */
interface Open {
  readonly actor: Actor;
  readonly process: number;
  readonly node: string;
  readonly asked: Invocation;
}

/** Records the history of a test that is a function. */
export class Recording {
  readonly flaws = new ValueFlaws();
  private readonly builder = new HistoryBuilder();
  private readonly now: () => Nanos;
  private readonly onEvent: EventListener;
  private readonly receiveMessages: () => void;
  /** Idle processes of the history by their actors. An actor that does two things at once has two. */
  private readonly idle = new Map<Actor, number[]>();
  private readonly open = new Map<number, Open>();
  /** Keys of the locks that each actor holds. */
  private readonly held = new Map<Actor, Set<Key | undefined>>();
  private operations = 0;
  private processes = 0;

  /** `receiveMessages` records what programs have sent until now, so that it stands before the next event. */
  constructor(now: () => Nanos, onEvent: EventListener = () => {}, receiveMessages = () => {}) {
    this.now = now;
    this.onEvent = onEvent;
    this.receiveMessages = receiveMessages;
  }

  get history(): History {
    this.receiveMessages();
    return this.builder.build();
  }

  /** Records the beginning of an operation, and returns its number. */
  begin(actor: Actor, node: string, asked: Invocation): number {
    const process = this.idle.get(actor)?.shift() ?? this.processes++;
    const { f, value, key } = asked;
    const operation = { actor, process, node, asked: { f, value: ofHost(value), key: nearestKey(key) } };
    const number = ++this.operations;
    this.open.set(number, operation);
    this.append({ process, node, type: 'invoke', ...operation.asked });
    for (const given of [value, key]) this.flaws.onArgument(f, this.builder.length - 1, given);
    return number;
  }

  /** Records the end of an operation; without a value it keeps that of its beginning. */
  end(operation: number, { type, value, error }: Completion): void {
    const open = this.open.get(operation);
    // Its program was killed before.
    if (open === undefined) return;
    this.open.delete(operation);
    const { actor, process, node, asked } = open;
    const given = value === undefined ? asked.value : ofHost(value);
    this.append({ process, node, type, f: asked.f, key: asked.key, value: given, error });
    if (type === 'ok') this.flaws.onResult(asked.f, this.builder.length - 1, asked.value, value);
    if (type === 'ok') this.keepLocks(actor, asked);
    // An operation with an unknown outcome may still take effect, so its process does nothing more.
    if (type !== 'info')
      this.idle.set(
        actor,
        [...(this.idle.get(actor) ?? []), process].sort((a, b) => a - b),
      );
  }

  /** Ends all that a killed actor was doing, with an unknown outcome, and releases its locks. */
  lose(actor: Actor, node: string, error: string): void {
    for (const [operation, open] of [...this.open])
      if (open.actor === actor) this.end(operation, { type: 'info', error });
    for (const key of this.held.get(actor) ?? [])
      this.end(this.begin(actor, node, { f: RELEASE, value: null, key }), { type: 'info', error });
    this.held.delete(actor);
    this.idle.delete(actor);
  }

  private keepLocks(actor: Actor, { f, key }: Invocation): void {
    const held = this.held.get(actor) ?? new Set();
    if (f === ACQUIRE) this.held.set(actor, held.add(key));
    else if (f === RELEASE) held.delete(key);
  }

  /** Records a fault that is injected by hand. Call the returned function with its effect. */
  inject({ kind, ...value }: Fault): (effect: unknown) => void {
    this.append({ process: 'nemesis', type: 'invoke', f: kind, value });
    return (effect) => this.append({ process: 'nemesis', type: 'info', f: kind, value: effect ?? null });
  }

  /** Records an event that the code reports, with its line if that is known. */
  note(node: string, { f, value, stack }: Note): void {
    const at = stack === undefined ? {} : { at: thrownBy({ stack }).at };
    this.observe({ f, node, value: { ...(ofHost(value) as object), ...at } });
  }

  /** Records an event that the world reports. */
  observe({ f, node, value, error }: Observation): void {
    this.append({ process: 'nemesis', type: 'info', f, node, value, error });
  }

  append(event: Omit<Op, 'index' | 'time'>): void {
    this.receiveMessages();
    const op: Op = { index: this.builder.length, time: this.now(), ...event };
    this.builder.append(op);
    this.onEvent(op);
  }
}

/** Copies a value of a simulated process, which that can't change any more. */
function ofHost(value: unknown): unknown {
  return nearestValue(value) ?? null;
}
