import { OK } from '../../histories/op.ts';
import { firstIndex } from '../../src/core/binary-search.ts';
import { describeOp } from '../history/describe.ts';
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

/** The path as a clause: `A was read by B, which was followed in its process by C`. */
export function describePath(sessions: Sessions, path: readonly number[]): Phrase {
  const clauses = path.map((op, i) => {
    const text = describe(sessions, op);
    if (i === 0) return text;
    const subject = i === 1 ? '' : ', which';
    const before = path[i - 1]!;
    const followed = sessions.session[before] === sessions.session[op] && sessions.writer[op] !== before;
    return followed
      ? phrase`${subject} was followed in its process by ${text}`
      : phrase`${subject} was read by ${text}`;
  });
  return joined(clauses);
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
