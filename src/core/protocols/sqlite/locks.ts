// Finds the transactions of a database in its file locks. See os_unix.c and wal.c of SQLite, and https://www.sqlite.org/walformat.html.

import type { ByteRange, FileEvent, FileThread, Step } from '../disk.ts';
import { BUSY_ERROR, type Database, IO_ERROR, Transaction } from './transaction.ts';

/** Bytes of the main file. A reader briefly locks the first one, and a writer holds the second one. */
const [PENDING_BYTE, RESERVED_BYTE] = [0x4000_0000, 0x4000_0001];

/** Bytes of the WAL index, which is the `-shm` file. A reader holds one of the read marks. */
const [WAL_WRITE, WAL_CHECKPOINT, FIRST_READ_MARK, LAST_READ_MARK] = [120, 121, 123, 127];

/** Whether an event is the lock with which SQLite begins to read a database. */
export function isReadLock({ kind, path, range }: FileEvent): boolean {
  if (!kind.endsWith('-lock') || range?.length !== 1) return false;
  return path.endsWith('-shm')
    ? range.at >= FIRST_READ_MARK && range.at <= LAST_READ_MARK
    : range.at === PENDING_BYTE && kind === 'shared-lock';
}

const covers = ({ at, length }: ByteRange, byte: number): boolean => at <= byte && byte < at + length;

/**
 * The transactions of one database. POSIX locks belong to a process, so a transaction is invisible while it only shares the read lock of
 * another thread. It is reported once it asks for the write lock.
 */
export class Locks {
  private readonly database: Database;
  /** The read locks of each process, by byte. */
  private readonly readers = new WeakMap<object, Map<number, Transaction>>();
  private writer: Transaction | undefined;
  /** The transactions that have begun, but hold no read lock yet, or will ask for it again. */
  private readonly starting = new WeakMap<FileThread, Transaction>();
  /** The threads that have just opened the database. Their first transaction only loads the schema, unless it writes. */
  private readonly opening = new WeakSet<FileThread>();
  /** The threads that run a checkpoint or a recovery. */
  private readonly maintaining = new WeakSet<FileThread>();
  /** The transactions that start over at once after they release their read lock. */
  private readonly restarting = new WeakSet<Transaction>();
  private commits = 0;
  private readonly commitsAtStart = new WeakMap<Transaction, number>();

  constructor(database: Database) {
    this.database = database;
  }

  onOpen(thread: FileThread): void {
    this.opening.add(thread);
  }

  /** Ends the transaction of a writer that has died. */
  reap(): void {
    if (this.writer?.thread.process.hasEnded) this.endWrite().end();
  }

  onLock(event: FileEvent, thread: FileThread): void {
    const range = event.range!;
    const isIndex = event.path.endsWith('-shm');
    const writeByte = isIndex ? WAL_WRITE : RESERVED_BYTE;
    if (event.kind === 'unlock') {
      if (isIndex && covers(range, WAL_CHECKPOINT)) this.maintaining.delete(thread);
      this.onUnlock(thread, range, covers(range, writeByte), isIndex);
    } else if (isIndex && range.at === WAL_CHECKPOINT) this.maintaining.add(thread);
    else if (isReadLock(event)) {
      if (event.kind === 'shared-lock') this.maintaining.delete(thread);
      // In WAL mode, each connection holds a read lock on the main file for as long as it is open.
      if (isIndex ? !this.maintaining.has(thread) : !this.database.file.isWal) this.onReadLock(event, thread);
    } else if (event.kind === 'exclusive-lock' && range.at === writeByte && !this.maintaining.has(thread))
      this.onWriteLock(event, thread);
  }

  /** Handles a write to the log, the journal or, without a log, the main file. */
  onWrite(event: FileEvent, thread: FileThread): void {
    // Without locks, as with `locking_mode = EXCLUSIVE`, a transaction is a run of writes.
    if (this.writer === undefined && !this.isActive(thread)) {
      const transaction = new Transaction(this.database, thread);
      this.beginWrite(transaction);
      transaction.report(event, false);
      thread.onNextStep(() => this.writer === transaction && this.endWrite().end());
    }
    const { writer } = this;
    if (!writer?.fails || writer.thread.process !== thread.process || !event.path.endsWith('-wal')) return;
    event.fail();
    writer.error = IO_ERROR;
  }

  /** Whether the thread's process has a transaction. */
  isActive({ process }: FileThread): boolean {
    return this.writer?.thread.process === process || this.readersOf(process).size > 0;
  }

  private readersOf(process: object): Map<number, Transaction> {
    let readers = this.readers.get(process);
    if (readers === undefined) this.readers.set(process, (readers = new Map()));
    return readers;
  }

  private onReadLock(event: FileEvent, thread: FileThread): void {
    const readers = this.readersOf(thread.process);
    const { at } = event.range!;
    // The previous attempt has failed, or a writer moves to another read mark.
    const current =
      readers.get(at) ?? (this.writer?.thread === thread ? this.writer : this.starting.get(thread));
    const transaction = current ?? new Transaction(this.database, thread);
    if (current === undefined) this.commitsAtStart.set(transaction, this.commits);
    const onResume = () =>
      at !== PENDING_BYTE && this.isOutdated(transaction) && this.restarting.add(transaction);
    const disturbance =
      current !== undefined || this.opening.delete(thread)
        ? 'none'
        : transaction.report(event, true, onResume);
    if (disturbance === 'failed') transaction.end();
    // An exclusive lock only updates a read mark.
    else if (disturbance === 'refused' || event.kind === 'exclusive-lock') this.awaitRetry(transaction);
    else {
      this.starting.delete(thread);
      readers.set(at, transaction);
    }
  }

  private onWriteLock(event: FileEvent, thread: FileThread): void {
    const readers = [...this.readersOf(thread.process).values()];
    // A recovery takes the write lock without a read lock.
    if (readers.length === 0) return;
    const own = readers.find((reader) => reader.thread === thread && !reader.hasEnded);
    if (own === undefined && this.writer !== undefined) return;
    const transaction = own ?? new Transaction(this.database, thread);
    const acquire = () => this.writer === undefined && this.beginWrite(transaction);
    const disturbance = transaction.isReported
      ? 'none'
      : transaction.report(event, own !== undefined, acquire);
    if (disturbance === 'none') acquire();
    else if (disturbance === 'failed') transaction.end();
    else if (disturbance === 'refused') this.restarting.add(transaction);
  }

  private onUnlock(thread: FileThread, range: ByteRange, endsWrite: boolean, isIndex: boolean): void {
    const readers = this.readersOf(thread.process);
    if (endsWrite && this.writer?.thread.process === thread.process) {
      const writer = this.endWrite();
      if (writer.hasWritten || ![...readers.values()].includes(writer)) writer.end();
    }
    // The read lock on the main file ends only with the unlocking of the whole file.
    const byte = isIndex ? range.at : range.at === 0 ? PENDING_BYTE : -1;
    const reader = readers.get(byte);
    readers.delete(byte);
    if (reader === undefined || reader === this.writer || reader.hasEnded) return;
    if (this.restarting.delete(reader)) this.awaitRetry(reader);
    // A transaction that could not get the write lock sleeps in its busy handler, and then starts over.
    else if (this.writer !== undefined || this.isOutdated(reader))
      thread.onNextStep((step) =>
        step === 'sleep' && thread === reader.thread ? this.awaitRetry(reader) : reader.end(),
      );
    else reader.end();
  }

  /** Lets the thread's next read lock continue the transaction, unless the thread gives up. */
  private awaitRetry(transaction: Transaction): void {
    const { thread } = transaction;
    if (this.starting.get(thread) === transaction || transaction === this.writer) return;
    this.starting.set(thread, transaction);
    const check = (step: Step): void => {
      if (this.starting.get(thread) !== transaction) return;
      if (step === 'other') {
        this.starting.delete(thread);
        transaction.error ??= BUSY_ERROR;
        transaction.end();
      } else thread.onNextStep(check);
    };
    thread.onNextStep(check);
  }

  private isOutdated(transaction: Transaction): boolean {
    return this.commitsAtStart.get(transaction) !== this.commits;
  }

  private beginWrite(transaction: Transaction): void {
    this.writer = transaction;
    transaction.beginWrite();
  }

  private endWrite(): Transaction {
    const writer = this.writer!;
    this.writer = undefined;
    writer.endWrite();
    if (writer.hasWritten) this.commits++;
    return writer;
  }
}
