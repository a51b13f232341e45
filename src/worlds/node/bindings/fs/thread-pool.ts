import { drawLatency } from '../../../../core/faults/latency.ts';
import { FileError } from '../../files/file-error.ts';
import type { FileSync } from '../../files/memory-disk.ts';
import type { OpenFile } from '../../files/open-file.ts';
import type { SocketPairEnd } from '../../machine/socket-pair.ts';
import type { Owner } from '../owner.ts';

/** The return value or error of a call. */
export type Outcome = { readonly value: unknown } | { readonly error: unknown };

/**
 * A file sync in progress, started by the constructor. A call that returns a `Syncing` completes with `value` when the
 * sync is done.
 */
export class Syncing {
  readonly sync: FileSync;
  private readonly file: OpenFile;
  private readonly value: unknown;

  constructor(file: OpenFile, { dataOnly = false, value }: SyncingOptions = {}) {
    this.file = file;
    this.sync = file.files.beginSync(file.inode, { dataOnly });
    this.value = value;
  }

  /** Completes the sync and returns the call's outcome. Call it at the time `sync.done`. */
  finish(): Outcome {
    this.file.files.finishSync(this.sync);
    return this.file.takeSyncError() || this.sync.fails
      ? { error: new FileError('EIO') }
      : { value: this.value };
  }
}

interface SyncingOptions {
  readonly dataOnly?: boolean;
  readonly value?: unknown;
}

/** Thrown when a pool thread reads from an empty pipe. The call is retried when data arrives. */
export class EmptyPipe extends Error {
  private readonly pipe: SocketPairEnd;

  constructor(pipe: SocketPairEnd) {
    super('nothing to read yet');
    this.pipe = pipe;
  }

  whenReady(operation: () => void): void {
    const { pipe } = this;
    const previous = pipe.onReady;
    pipe.onReady = (readiness) => {
      pipe.onReady = previous;
      previous(readiness);
      operation();
    };
  }
}

/** libuv's default pool size, unless `UV_THREADPOOL_SIZE` is set. */
const DEFAULT_THREADS = 4;

/**
 * Simulates libuv's thread pool, which runs a process's asynchronous file calls. The pool is small, so slow syncs delay
 * all other calls.
 */
export class ThreadPool {
  /** Number of calls whose callback has not run yet. */
  pendingCalls = 0;
  private readonly owner: Owner;
  private idleThreads: number;
  private readonly waiting: (() => void)[] = [];

  constructor(owner: Owner) {
    this.owner = owner;
    this.idleThreads = Number(owner.program.env.UV_THREADPOOL_SIZE) || DEFAULT_THREADS;
  }

  /** Runs `operation` on a pool thread, then calls `done` in the process with the outcome. */
  run(operation: () => unknown, done: (outcome: Outcome) => void): void {
    this.pendingCalls++;
    const hasHostCrashed = this.owner.watchHostCrash?.();
    // If the host of the calling test function has crashed, the call has no effect and never completes.
    const begin =
      hasHostCrashed === undefined
        ? () => this.begin(operation, done)
        : () =>
            this.begin(
              () => hasHostCrashed() || operation(),
              (outcome) => hasHostCrashed() || done(outcome),
            );
    if (this.idleThreads > 0) begin();
    else this.waiting.push(begin);
  }

  /**
   * Runs `operation` immediately and calls `done` later in the same event. Log writes use this, because they must not take
   * time or occupy a pool thread.
   */
  runAtOnce(operation: () => unknown, done: (outcome: Outcome) => void): void {
    this.pendingCalls++;
    const outcome = outcomeOf(operation);
    this.owner.loop.afterTicks(() => {
      this.pendingCalls--;
      done(outcome);
    });
  }

  private begin(operation: () => unknown, done: (outcome: Outcome) => void): void {
    const { kernel, random } = this.owner;
    this.idleThreads--;
    kernel.at(kernel.now + drawLatency(kernel.fileCalls, random), () => {
      if (this.owner.alive) kernel.called();
      this.execute(operation, done);
    });
  }

  private execute(operation: () => unknown, done: (outcome: Outcome) => void): void {
    if (!this.owner.alive) return;
    const outcome = outcomeOf(operation);
    if (!this.owner.alive) return;
    if (isSyncing(outcome)) {
      const syncing = outcome.value;
      this.owner.kernel.at(syncing.sync.done, () => this.complete(syncing.finish(), done));
    } else if ('error' in outcome && outcome.error instanceof EmptyPipe)
      outcome.error.whenReady(() => this.execute(operation, done));
    else this.complete(outcome, done);
  }

  private complete(outcome: Outcome, done: (outcome: Outcome) => void): void {
    this.idleThreads++;
    this.waiting.shift()?.();
    this.owner.enter(() => {
      this.pendingCalls--;
      done(outcome);
    });
  }
}

export function isSyncing(outcome: Outcome): outcome is { readonly value: Syncing } {
  return 'value' in outcome && outcome.value instanceof Syncing;
}

export function outcomeOf(operation: () => unknown): Outcome {
  try {
    return { value: operation() };
  } catch (error) {
    return { error };
  }
}
