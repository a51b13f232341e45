// An in-memory store of any consistency level. All updates are in one log, whose order resolves conflicts. A level decides which
// entries an operation sees (Burckhardt, Principles of Eventual Consistency, 2014).
import type { RandomStream } from '../../../src/index.ts';

export type SessionRule = 'read-your-writes' | 'monotonic-reads' | 'monotonic-writes' | 'writes-follow-reads';

export type Level =
  | 'linearizable'
  | 'regular'
  | 'sequential'
  | 'serializable'
  | 'snapshot-isolation'
  | 'read-committed'
  | 'read-uncommitted'
  | 'causal'
  /** Eventual consistency, except that some updates never leave their node. */
  | 'diverging'
  /** Eventual consistency with these session guarantees. */
  | readonly SessionRule[];

interface Entry {
  readonly time: number;
  readonly node: string;
  readonly isLocal: boolean;
  readonly updates: [key: unknown, value: unknown][];
  /** What its session had written and read before. */
  readonly wrote: readonly Entry[];
  readonly read: readonly Entry[];
}

export class Session {
  node: string;
  readonly required = new Set<Entry>();
  readonly wrote: Entry[] = [];
  readonly read = new Set<Entry>();
  /** The length of the longest prefix of the log that it has seen. */
  position = 0;

  constructor(node: string) {
    this.node = node;
  }
}

/** `read` returns the visible updates of a key, oldest first. */
export interface Transaction {
  read(key: unknown): unknown[];
  write(key: unknown, value: unknown): void;
}

/** Every operation takes this long after its effect, and every entry is visible after `LAG`, in ns. */
export const LATENCY = 10e6;
const LAG = 300e6;

export class LogStore {
  private readonly log: Entry[] = [];
  private readonly level: Level;
  private readonly random: RandomStream;

  constructor(level: Level, random: RandomStream) {
    this.level = level;
    this.random = random;
  }

  /** Runs a transaction that writes at most the keys `writes`. Returns undefined if it aborts. */
  run<T>(
    session: Session,
    time: number,
    writes: readonly unknown[],
    body: (txn: Transaction) => T,
  ): T | undefined {
    const { level, log, random } = this;
    const view = this.viewOf(session, time, writes.length > 0);
    const touches = ({ updates }: Entry, keys: readonly unknown[]) =>
      updates.some(([key]) => keys.includes(key));
    if (level === 'snapshot-isolation' && log.slice(view.length).some((entry) => touches(entry, writes)))
      return undefined;
    const updates: Entry['updates'] = [];
    let readsOwnWrite = false;
    const result = body({
      read: (key) => {
        const visible =
          level === 'read-committed' ? this.prefix(time, writes.includes(key) ? log.length : 0) : view;
        const seen = visible.filter((entry) => touches(entry, [key]));
        readsOwnWrite ||= updates.some(([other]) => other === key);
        for (const entry of seen) this.observe(session, entry);
        return [...seen.flatMap((entry) => entry.updates), ...updates]
          .filter(([other]) => other === key)
          .map(([, value]) => value);
      },
      write: (key, value) => updates.push([key, value]),
    });
    session.position = view.length;
    if (updates.length === 0) return result;
    const isRecent = (other: Entry) => other.time > time - LAG;
    const isLocal = level === 'diverging' && random.chance(0.3);
    const entry = {
      time,
      node: session.node,
      isLocal,
      updates,
      wrote: session.wrote.filter(isRecent),
      read: [...session.read].filter(isRecent),
    };
    session.position = log.push(entry);
    session.wrote.push(entry);
    if (readsOwnWrite) this.observe(session, entry);
    if (this.keeps('read-your-writes')) session.required.add(entry);
    return level === 'read-uncommitted' && random.chance(0.2) ? undefined : result;
  }

  private viewOf(session: Session, time: number, isUpdate: boolean): Entry[] {
    const { level, log, random } = this;
    if (level === 'linearizable' || level === 'read-uncommitted') return [...log];
    if (level === 'regular')
      return log.filter((entry) => isUpdate || entry.time + LATENCY <= time || random.chance(0.5));
    if (level === 'sequential') return this.prefix(time, isUpdate ? log.length : session.position);
    if (level === 'serializable') return this.prefix(time, isUpdate ? log.length : 0);
    if (level === 'snapshot-isolation') return this.prefix(time, Math.max(0, log.length - 3));
    // The link between n1 and n3 is slow.
    const isNear = ({ node }: Entry) => node === session.node || node === 'n2' || session.node === 'n2';
    const visible = new Set([
      ...session.required,
      ...log.filter((entry) => entry.time <= time - LAG || (isNear(entry) && random.chance(0.3))),
    ]);
    // A transaction sees its own writes, and so their causes.
    for (const cause of isUpdate ? this.causesOf({ wrote: session.wrote, read: [...session.read] }) : [])
      visible.add(cause);
    for (const entry of visible) for (const cause of this.causesOf(entry)) visible.add(cause);
    return log.filter((entry) => visible.has(entry) && (!entry.isLocal || entry.node === session.node));
  }

  private prefix(time: number, minLength: number): Entry[] {
    const old = this.log.findLastIndex((entry) => entry.time <= time - LAG) + 1;
    return this.log.slice(0, this.random.between(Math.max(old, minLength), this.log.length));
  }

  private observe(session: Session, entry: Entry): void {
    session.read.add(entry);
    const hasSeveralWrites = this.keeps('monotonic-writes') && entry.updates.length > 1;
    if (hasSeveralWrites || this.keeps('monotonic-reads') || this.keeps('writes-follow-reads'))
      session.required.add(entry);
    for (const cause of this.causesOf(entry)) session.required.add(cause);
  }

  private causesOf({ wrote, read }: Pick<Entry, 'wrote' | 'read'>): Entry[] {
    return [
      ...(this.keeps('monotonic-writes') ? wrote : []),
      ...(this.keeps('writes-follow-reads') ? read : []),
    ];
  }

  private keeps(rule: SessionRule): boolean {
    return this.level === 'causal' || (Array.isArray(this.level) && this.level.includes(rule));
  }
}
