import { INVOKE } from '../../histories/op.ts';
import { firstIndex } from '../../src/core/binary-search.ts';
import { describeOp, formatValue, narrateOp } from '../history/describe.ts';
import { joined, type Phrase, phrase } from '../history/phrase.ts';
import { initialValue } from '../transactions/input/initial-values.ts';
import type { CausalOrder } from './causal-order.ts';
import { INITIAL, type Sessions } from './sessions.ts';

/**
 * Returns a causal path from `a` to `b`, inclusive. Each operation precedes the next in its session, or is
 * read by the next. Walks back from `b`, each time to the session's first read that has `a` in its causal
 * past.
 */
export function causalPath(order: CausalOrder, a: number, b: number): number[] {
  const { session, start, writer } = order.sessions;
  const path = [b];
  let at = b;
  while (session[at] !== session[a]) {
    const first = firstIndex(start[session[at]!]!, at, (op) => order.covers(op, a));
    if (first !== at) path.unshift(first);
    at = writer[first]!;
    path.unshift(at);
  }
  if (at !== a) path.unshift(a);
  return path;
}

/** Describes a causal path in one sentence per operation, without the final period. */
export function describePath(sessions: Sessions, path: readonly number[]): Phrase {
  const clauses = path.map((op, i) => {
    const before = path[i - 1];
    if (before === undefined) return narrate(sessions, op);
    if (sessions.event[before] === sessions.event[op])
      return `The same cas wrote ${assignment(sessions, op)}`;
    return isProcessOrder(sessions, before, op)
      ? phrase`Later, ${narrate(sessions, op)}`
      : phrase`${narrate(sessions, op)}, and so saw that write`;
  });
  return joined(clauses, '. ');
}

/** Whether a step of a causal path follows process order. Otherwise, `to` read the value of `from`. */
export function isProcessOrder({ session, writer }: Sessions, from: number, to: number): boolean {
  return session[from] === session[to] && writer[to] !== from;
}

/** States a read or write as a clause: `process 0 wrote x = 1 (0 s to 5 ms)`. */
export function narrate(sessions: Sessions, op: number): Phrase {
  const { history, event, writer } = sessions;
  const f = history.fName(event[op]!);
  const within = f === 'cas' || f === 'delete' ? ` in a ${f}` : '';
  return narrateOp(
    history,
    event[op]!,
    `${writer[op] === op ? 'wrote' : 'read'} ${assignment(sessions, op)}${within}`,
  );
}

/** The process that issued an operation. */
export function processOf({ history, event }: Sessions, op: number): number {
  return history.process[event[op]!]!;
}

export function describe(sessions: Sessions, op: number): Phrase {
  return describeOp(sessions.history, sessions.event[op]!);
}

/**
 * Maps operations to their history events. For a cas of unknown outcome, also includes an operation that read
 * its new value, which proves that the cas took effect.
 */
export function eventsOf(sessions: Sessions, ops: readonly number[]): number[] {
  const { event, writer, history } = sessions;
  const shown = new Set(ops);
  for (const op of shown) {
    if (writer[op] === op || history.type[event[op]!] !== INVOKE) continue;
    shown.add(writer.findIndex((write, reader) => write === op + 1 && reader !== write && reader !== op));
  }
  return [...shown].map((op) => event[op]!);
}

/** Names a write by its key and value: `the write of x = 2`. */
export function writeName(sessions: Sessions, op: number): string {
  return `the write of ${assignment(sessions, op)}`;
}

/** Formats the value that an operation read or wrote. */
export function valueText({ history, event, writer, options }: Sessions, op: number): string {
  const write = writer[op]!;
  if (write === INITIAL) return formatValue(initialValue(options, history.key(event[op]!)));
  const i = event[write]!;
  if (history.fName(i) === 'delete') return 'null';
  const argument = history.value(history.type[i] === INVOKE || history.pair[i]! < 0 ? i : history.pair[i]!);
  return formatValue(history.fName(i) === 'cas' ? (argument as unknown[])[1] : argument);
}

/** `x = 2`, `key 0 = 2`, or `2` if the register has no key. */
function assignment(sessions: Sessions, op: number): string {
  const key = sessions.history.key(sessions.event[op]!);
  const value = valueText(sessions, op);
  if (key === undefined) return value;
  return `${typeof key === 'string' && key !== '' ? key : `key ${formatValue(key)}`} = ${value}`;
}

/** Explains why `write` must precede the write that `read` returned, as a clause that starts with ", because". */
export function whyOverwritten(sessions: Sessions, write: number, read: number): Phrase {
  const { start, session, writer } = sessions;
  for (let op = start[session[read]!]!; op < read; op++)
    if (writer[op] === write)
      return phrase`, because ${narrate(sessions, read)} after it had ${op === write ? 'written' : 'read'} ${assignment(sessions, op)}`;
  return phrase`, because ${describe(sessions, read)} must follow both writes, and saw the value ${valueText(sessions, read)}`;
}
