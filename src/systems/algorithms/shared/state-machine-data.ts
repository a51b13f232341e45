import type { StateMachine } from './state-machine.ts';

/** Converts a state machine to plain JSON data, for a snapshot. */
export function stateMachineData(machine: StateMachine): Record<string, unknown> {
  return {
    registers: [...machine.registers],
    sets: [...machine.sets].map(([key, set]) => [key, [...set]]),
    lists: [...machine.lists],
    counters: [...machine.counters],
    queues: [...machine.queues],
    logs: [...machine.logs],
    accounts: [...machine.accounts],
    lastId: machine.lastId,
  };
}

type Entries<M> = M extends ReadonlyMap<infer K, infer V> ? [K, V][] : never;

interface Data {
  readonly registers: Entries<StateMachine['registers']>;
  readonly sets: [string | number | null, unknown[]][];
  readonly lists: Entries<StateMachine['lists']>;
  readonly counters: Entries<StateMachine['counters']>;
  readonly queues: Entries<StateMachine['queues']>;
  readonly logs: Entries<StateMachine['logs']>;
  readonly accounts: Entries<StateMachine['accounts']>;
  readonly lastId: number;
}

/** The inverse of `stateMachineData`. */
export function stateMachineFrom(data: unknown): StateMachine {
  const { registers, sets, lists, counters, queues, logs, accounts, lastId } = data as Data;
  return {
    registers: new Map(registers),
    sets: new Map(sets.map(([key, elements]) => [key, new Set(elements)])),
    lists: new Map(lists),
    counters: new Map(counters),
    queues: new Map(queues),
    logs: new Map(logs),
    accounts: new Map(accounts),
    lastId,
  };
}

/** Formats a state machine for reports: one entry per object, named by its key or, without a key, by its kind. */
export function shownData(machine: StateMachine): Record<string, unknown> {
  const { registers, sets, lists, counters, queues } = machine;
  const entriesOf = (kind: string, objects: ReadonlyMap<unknown, unknown>) =>
    [...objects].map(([key, value]) => [key ?? kind, shownValue(value)]);
  return Object.fromEntries([
    ...entriesOf('register', registers),
    ...entriesOf('set', sets),
    ...entriesOf('list', lists),
    ...entriesOf('counter', counters),
    ...entriesOf('queue', queues),
  ]);
}

/** The number of trailing elements shown for a long list. */
const SHOWN_ELEMENTS = 8;

/** Abbreviates a list or set to its last elements and its size, because the state is captured after every event. */
export function shownValue(value: unknown): unknown {
  const elements = value instanceof Set ? [...value] : value;
  if (!Array.isArray(elements)) return elements;
  const last = elements.slice(-SHOWN_ELEMENTS).join(' ');
  return elements.length <= SHOWN_ELEMENTS ? `[${last}]` : `[… ${last}], ${elements.length} elements`;
}
