import type { Call } from '../call.ts';
import type { DiskContext, FileEvent, FileThread, Resume } from '../disk.ts';
import type { DatabaseFile } from './database-file.ts';
import { type Pages, UnreadableError } from './pages.ts';
import { tableChanges } from './table-changes.ts';

/** A database on a host's disk. */
export interface Database {
  /** The prefix of its tables' names, as in `site.db`. */
  readonly name: string;
  readonly file: DatabaseFile;
  readonly context: DiskContext;
}

/** The reaction of the listener to a call. With `refused`, the thread will ask for the lock again. */
export type Disturbance = 'none' | 'held' | 'refused' | 'failed';

export const IO_ERROR = 'SQLITE_IOERR: disk I/O error';
export const BUSY_ERROR = 'SQLITE_BUSY: database is locked';

/** One transaction, which is one call. */
export class Transaction {
  readonly thread: FileThread;
  /** Set if its writes must fail. */
  fails = false;
  error: string | undefined;
  hasEnded = false;
  private readonly database: Database;
  private call: Call | undefined;
  private before: Pages | UnreadableError | undefined;
  private mayWrite = false;
  /** The number of changed rows by table, or undefined if the tables are unknown. */
  private changed: ReadonlyMap<string, number> | undefined = new Map();

  constructor(database: Database, thread: FileThread) {
    this.database = database;
    this.thread = thread;
  }

  get isReported(): boolean {
    return this.call !== undefined;
  }

  get hasWritten(): boolean {
    return this.changed?.size !== 0;
  }

  /**
   * Reports the call. `mayRefuse` means that SQLite would ask for this lock again after a refusal. `onResume` is called when a call that
   * was held proceeds.
   */
  report(event: FileEvent, mayRefuse: boolean, onResume: () => void = () => {}): Disturbance {
    const { name, context } = this.database;
    const text = `transaction on ${name}`;
    this.call = { text, pattern: text, effect: 'none', reads: [`${name}/*`], writes: [], locks: [] };
    let disturbance: Disturbance = 'none';
    const hold = (): Resume | undefined => {
      const { holdInRetry } = this.thread;
      disturbance = mayRefuse && holdInRetry !== undefined ? 'refused' : 'held';
      if (disturbance === 'refused') return holdInRetry!();
      const resume = event.hold();
      return (proceeds) => {
        if (proceeds) onResume();
        resume?.(proceeds);
      };
    };
    const fail = (): void => {
      // SQLite takes any error of a lock in the WAL index for contention, and tries again.
      this.fails = true;
      if (event.path.endsWith('-shm')) return;
      event.fail();
      this.error = IO_ERROR;
      disturbance = 'failed';
    };
    context.onCall(this.call, { hold, fail });
    return disturbance;
  }

  /** Call this when the transaction gets the write lock. */
  beginWrite(): void {
    this.mayWrite = true;
    this.before = this.database.file.committed();
  }

  /** Call this before the transaction releases the write lock. */
  endWrite(): void {
    const { before } = this;
    const after = this.database.file.committed();
    this.before = undefined;
    this.changed = undefined;
    if (before === undefined || before instanceof UnreadableError || after instanceof UnreadableError) return;
    try {
      const tables = [...tableChanges(before, after).tables];
      this.changed = new Map(
        tables.map(([name, { added, removed }]) => [name, Math.max(added.length, removed.length)]),
      );
    } catch (error) {
      if (!(error instanceof UnreadableError)) throw error;
    }
  }

  /** Reports the result, unless that was done before. */
  end(): void {
    const { call, changed, error, hasEnded } = this;
    this.hasEnded = true;
    if (call === undefined || hasEnded) return;
    const { name, context } = this.database;
    const tables = changed === undefined ? (error === undefined ? ['*'] : []) : [...changed.keys()];
    const writes = tables.map((table) => `${name}/${table}`);
    const text = tables.length > 0 ? `write ${tables.join(', ')}` : this.mayWrite ? 'write nothing' : 'read';
    const rows = changed?.size ? { rows: [...changed.values()].reduce((sum, count) => sum + count) } : {};
    const outcome = error === undefined || tables.length > 0 ? { text, ...rows } : { error };
    context.onResult(call, { reads: call.reads, writes, locks: [], ...outcome });
  }
}
