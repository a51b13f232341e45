import type { Contents, TableChanges } from '../contents.ts';
import type { DiskContext, DiskDecoder, FileEvent } from '../disk.ts';
import { isLog, isNeverState } from '../files/data-files.ts';
import { nameOf, parentOf, shapeOf } from '../files/file-names.ts';
import { DatabaseFile } from './database-file.ts';
import { isReadLock, Locks } from './locks.ts';
import { HEADER_BYTES, hasMagic, type Pages, UnreadableError } from './pages.ts';
import { tableChanges } from './table-changes.ts';
import type { Database } from './transaction.ts';

/** The suffixes of the files beside a database: its log, the log's index, its journal, and the journal of a commit to several databases. */
const SIDE_FILE = /-(wal|shm|journal|mj[\dA-F]{9})$/;

interface WatchedDatabase extends Database {
  readonly locks: Locks;
  /** Its pages at `begin`. */
  original: Pages | UnreadableError;
}

/** Reports each SQLite transaction as one call, and reads the committed rows from the files. */
export function sqlite(context: DiskContext): DiskDecoder {
  return new SqliteDecoder(context);
}

class SqliteDecoder implements DiskDecoder, Contents {
  readonly contents: Contents = this;
  unread: string[] = [];
  private readonly context: DiskContext;
  private readonly databases = new Map<string, WatchedDatabase>();
  /** The paths that did not exist at `begin`. Undefined before `begin`. */
  private created: Set<string> | undefined;

  constructor(context: DiskContext) {
    this.context = context;
  }

  covers(path: string): boolean {
    return this.databases.has(path) || this.databases.has(path.replace(SIDE_FILE, ''));
  }

  onEvent(event: FileEvent): boolean {
    const { kind, path, from, disk, thread } = event;
    for (const { locks } of this.databases.values()) locks.reap();
    const replaces = kind === 'rename' || kind === 'copy' || kind === 'remove';
    if ((kind === 'create' || replaces) && disk.entry(path) === undefined) this.created?.add(path);
    const database = this.databaseOf(event);
    if (replaces)
      for (const [inner, { file }] of this.databases)
        if ([path, from].some((moved) => `${inner}/`.startsWith(`${moved}/`))) file.willChange();
    // SQLite syncs the directory of a new journal.
    if (database === undefined)
      return kind === 'sync' && [...this.databases.keys()].some((inner) => parentOf(inner) === path);
    const { file, locks } = database;
    const isMain = this.databases.has(path);
    if (isMain && (kind === 'write' || event.isWriteOnly)) file.willChange(event.range);
    // Programs that copy or replace the file, such as those with SQLite in WebAssembly, make ordinary calls.
    if (thread === undefined || (isMain && (replaces || event.isWriteOnly))) return false;
    if (kind.endsWith('lock')) locks.onLock(event, thread);
    else if (isMain && (kind === 'open' || kind === 'create' || kind === 'read')) locks.onOpen(thread);
    else if (kind === 'write' && !path.endsWith('-shm') && !(isMain && file.isWal)) {
      if (event.range === undefined && !locks.isActive(thread)) return false;
      // A checkpoint may truncate the log.
      if (event.range?.length !== Infinity) locks.onWrite(event, thread);
      // A transaction that begins here has read the file again.
      if (isMain) file.willChange(event.range);
    }
    return true;
  }

  async begin(): Promise<void> {
    this.created = new Set();
    this.unread = [];
    for (const database of this.databases.values()) {
      database.file.willChange();
      database.original = database.file.committed();
    }
  }

  async changes(): Promise<Record<string, TableChanges>> {
    const changes: Record<string, TableChanges> = {};
    const unread = new Set<string>();
    for (const { name, file, locks, original } of this.databases.values()) {
      locks.reap();
      try {
        const found = tableChanges(readable(original), readable(file.committed()));
        for (const table of found.unread)
          unread.add(`the virtual table ${table} of the SQLite database ${name}`);
        for (const [table, { added, removed, idColumns }] of found.tables) {
          // Databases whose names differ only in generated parts share their tables.
          const other = changes[`${name}/${table}`] ?? { added: [], removed: [] };
          changes[`${name}/${table}`] = {
            added: [...other.added, ...added],
            removed: [...other.removed, ...removed],
            idColumns,
          };
        }
      } catch (error) {
        if (!(error instanceof UnreadableError)) throw error;
        unread.add(`the SQLite database ${name}, because ${error.message}`);
      }
    }
    this.unread = [...unread];
    return changes;
  }

  /** Finds the database that an event concerns. A new one is recognized by its header or, if it is empty or encrypted, by its locks. */
  private databaseOf(event: FileEvent): WatchedDatabase | undefined {
    const { context, databases, created } = this;
    const { disk } = event;
    const path = databases.has(event.path) ? event.path : event.path.replace(SIDE_FILE, '');
    if (databases.has(path) || isNeverState(path) || isLog(path)) return databases.get(path);
    if (!isReadLock(event)) {
      const size = disk.entry(path)?.size ?? 0;
      if (size === 0 || size % 512 !== 0 || !hasMagic(disk.read(path, 0, HEADER_BYTES))) return undefined;
    }
    const file = new DatabaseFile(disk, path);
    const database = { name: shapeOf(nameOf(path, context.workingDirectory)), file, context };
    const original = created === undefined || created.has(path) ? [] : file.committed();
    databases.set(path, { ...database, locks: new Locks(database), original });
    return databases.get(path);
  }
}

function readable(pages: Pages | UnreadableError): Pages {
  if (pages instanceof UnreadableError) throw pages;
  return pages;
}
