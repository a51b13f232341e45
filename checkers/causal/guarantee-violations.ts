import { type Overwriting, overwritingCycle, overwritingOf } from './overwriting.ts';
import { INITIAL, type Sessions } from './sessions.ts';
import { type Contradiction, NONE, VisibleWrites } from './visible-writes.ts';
import { type WritesByKey, writesByKey } from './writes-by-key.ts';

/** One of the four session guarantees of Terry, Demers, Petersen, Spreitzer, Theimer and Welch (1994). */
export type SessionGuarantee =
  | 'read-your-writes'
  | 'monotonic-reads'
  | 'monotonic-writes'
  | 'writes-follow-reads';

export type GuaranteeViolation =
  /** Writes to one key: each was written, or its value read, by the session that then wrote the next. */
  | { readonly circle: readonly number[] }
  /** A read of what its own session wrote only later. */
  | { readonly future: number }
  | { readonly contradiction: Contradiction };

/** The first violation of each session, or a circle that concerns all. */
export function guaranteeViolations(guarantee: SessionGuarantee, sessions: Sessions): GuaranteeViolation[] {
  const writes = writesByKey(sessions);
  const follows = guarantee === 'writes-follow-reads';
  const overwriting = overwritingOf(sessions, writes);
  const circle = follows ? overwritingCycle(writes, overwriting) : undefined;
  if (circle !== undefined) return [{ circle }];
  const visible = new VisibleWrites(sessions, writes, overwriting, follows);
  const walk = { guarantee, sessions, writes, visible, overwriting };
  const violations: GuaranteeViolation[] = [];
  for (let p = 0; p < sessions.count; p++) {
    const found = violationIn(p, walk);
    if (found !== undefined) violations.push(found);
  }
  return violations;
}

/** Tables that the checks of all sessions share. */
interface Walk {
  readonly guarantee: SessionGuarantee;
  readonly sessions: Sessions;
  readonly writes: WritesByKey;
  readonly visible: VisibleWrites;
  readonly overwriting: Overwriting;
}

function violationIn(p: number, walk: Walk): GuaranteeViolation | undefined {
  const { guarantee, sessions, visible } = walk;
  const { start, session, writer } = sessions;
  /** By session: the end of its operations that this session has learnt of already. */
  const known = new Map<number, number>();
  visible.enter(p);
  for (let op = start[p]!; op < start[p + 1]!; op++) {
    const write = writer[op]!;
    if (write === op) {
      if (guarantee === 'read-your-writes') visible.demand(op, op, NONE, NONE);
      continue;
    }
    if (write > op && session[write] === p) return { future: op };
    if (write !== INITIAL && guarantee !== 'read-your-writes' && guarantee !== 'monotonic-reads') {
      learn(op, walk, known);
    }
    const found = visible.compare(op);
    if (found !== undefined) return { contradiction: found };
    if (write !== INITIAL && guarantee === 'monotonic-reads') visible.demand(write, op + 1, op, NONE);
  }
  return undefined;
}

/** The session reads a write, by `read`: takes in what that write's session did before. */
function learn(
  read: number,
  { guarantee, sessions, writes, visible, overwriting }: Walk,
  known: Map<number, number>,
): void {
  const { start, session, writer } = sessions;
  const follows = guarantee === 'writes-follow-reads';
  const write = writer[read]!;
  const s = session[write]!;
  const from = known.get(s) ?? start[s]!;
  for (let op = from; op < write; op++) {
    const source = writer[op]!;
    if (!follows && source === op) visible.demand(op, read, read, write);
    if (follows && source !== op && source !== INITIAL) visible.demand(source, read, op, read);
  }
  known.set(s, Math.max(from, write));
  if (follows && overwriting.overwrites[writes.placeOf[write]!] === 1)
    visible.demand(write, read, read, NONE);
}
