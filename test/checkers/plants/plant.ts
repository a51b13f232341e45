import { historyOf } from '../../../histories/builder.ts';
import type { History } from '../../../histories/history.ts';
import { INVOKE, NEMESIS, type Op } from '../../../histories/op.ts';

/** A client's operation in a valid history. */
export interface Call {
  readonly invoke: Op;
  readonly end: Op;
}

/** Changes to a history: new fields of events, by index; null removes an event. */
export type Edit = ReadonlyMap<number, Partial<Op> | null>;

/** A kind of violation: every way to plant it among the successful calls of a valid history. Each edit makes the history invalid. */
export type Plant = (calls: readonly Call[]) => readonly (() => Edit)[];

/** The successful operations of the clients, in order of invocation. */
export function callsOf(history: History): Call[] {
  const calls: Call[] = [];
  for (let i = 0; i < history.length; i++) {
    if (history.type[i] !== INVOKE || history.process[i] === NEMESIS || history.pair[i]! < 0) continue;
    const end = history.op(history.pair[i]!);
    if (end.type === 'ok') calls.push({ invoke: history.op(i), end });
  }
  return calls;
}

export function edited(history: History, edit: Edit): History {
  const events = Array.from({ length: history.length }, (_, i) => history.op(i));
  return historyOf(
    events.flatMap((event, i) => (edit.get(i) === null ? [] : [{ ...event, ...edit.get(i) }])),
  );
}

/** The edit after which a call has returned another value. */
export function returning({ end }: Call, value: unknown): Edit {
  return new Map([[end.index, { value }]]);
}

/** Selects calls. */
export type Choice = (calls: readonly Call[]) => readonly Call[];

export const every =
  (...functions: readonly string[]): Choice =>
  (calls) =>
    calls.filter(({ invoke }) => functions.includes(invoke.f));

/** The last call of a function for each node and key. */
export const last =
  (f: string): Choice =>
  (calls) => [
    ...new Map(every(f)(calls).map((call) => [`${call.end.node} ${call.invoke.key}`, call])).values(),
  ];

/** The calls that a later call on the same node and key follows. */
export const earlier =
  (f: string): Choice =>
  (calls) => {
    const final = last(f)(calls);
    return every(f)(calls).filter((call) => !final.includes(call));
  };

/** The ways to make a result wrong; none where the result does not lend itself to it. */
// biome-ignore lint/suspicious/noExplicitAny: each workload knows the shape of its results
export type Change = (result: any) => readonly (() => unknown)[];

/** Plants a wrong result in any of the chosen calls. */
export const results =
  (choice: Choice, change: Change): Plant =>
  (calls) =>
    choice(calls).flatMap((call) => change(call.end.value).map((value) => () => returning(call, value())));
