import { INVOKE, OK } from '../../histories/op.ts';
import { firstIndex } from '../../src/core/binary-search.ts';
import { describeOp, formatValue } from '../history/describe.ts';
import { joined, type Phrase, phrase } from '../history/phrase.ts';
import type { CausalOrder } from './causal-order.ts';
import type { Sessions } from './sessions.ts';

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
    const text = describe(sessions, op);
    if (i === 0) return phrase`The chain starts with ${text}`;

    const before = path[i - 1]!;
    const followed = sessions.session[before] === sessions.session[op] && sessions.writer[op] !== before;
    return followed ? phrase`Later in that process came ${text}` : phrase`That write was seen by ${text}`;
  });
  return joined(clauses, '. ');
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
    if (writer[op] === op || history.type[event[op]!] === OK) continue;
    shown.add(writer.findIndex((write, reader) => write === op + 1 && reader !== write && reader !== op));
  }
  return [...shown].map((op) => event[op]!);
}

/** Names a write that the message has already described in full: `the write of 2`. */
export function writeName({ history, event }: Sessions, op: number): string {
  const i = event[op]!;
  const argument = history.value(history.type[i] === INVOKE || history.pair[i]! < 0 ? i : history.pair[i]!);
  return `the write of ${formatValue(history.fName(i) === 'cas' ? (argument as unknown[])[1] : argument)}`;
}
