import { drawLatency } from '../../../../core/faults/latency.ts';
import { FileError } from '../../files/file-error.ts';
import type { FileSync } from '../../files/memory-disk.ts';
import type { OpenFile } from '../../files/open-file.ts';
import type { SocketPairEnd } from '../../machine/socket-pair.ts';
import type { Owner } from '../owner.ts';

/** Outcome of a call. */
export type Outcome = { readonly value: unknown } | { readonly error: unknown };

/** A sync of a file, begun when this is made. A call that returns one ends when the sync is done, and then returns `value`. */
export class Syncing {
  readonly sync: FileSync;
  private readonly file: OpenFile;
  private readonly value: unknown;

  constructor(file: OpenFile, { dataOnly = false, value }: SyncingOptions = {}) {
    this.file = file;
    this.sync = file.files.beginSync(file.inode, { dataOnly });
    this.value = value;
  }

  /** To be called when the sync is done. */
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

/** Thrown on a thread that reads from a pipe without data. The call is repeated when there are some. */
export class EmptyPipe extends Error {
  private readonly pipe: SocketPairEnd;

  constructor(pipe: SocketPairEnd) {
    super('nothing to read yet');
    this.pipe = pipe;
  }

  whenReady(act: () => void): void {
    const { pipe } = this;
    const others = pipe.onReady;
    pipe.onReady = (what) => {
      pipe.onReady = others;
      others(what);
      act();
    };
  }
}

/** Threads of libuv, unless `UV_THREADPOOL_SIZE` is set. */
const THREADS = 4;

/** Thread pool of libuv, which carries out a process's calls for files. It is small, so that slow syncs delay all others. */
export class ThreadPool {
  /** Calls whose callback has not yet run. */
  underWay = 0;
  private readonly owner: Owner;
  private free: number;
  private readonly waiting: (() => void)[] = [];

  constructor(owner: Owner) {
    this.owner = owner;
    this.free = Number(owner.program.env.UV_THREADPOOL_SIZE) || THREADS;
  }

  /** Calls `act` on one of the threads, and then `done` in the process, with the outcome. */
  run(act: () => unknown, done: (outcome: Outcome) => void): void {
    this.underWay++;
    const isCutOff = this.owner.cutOff?.();
    // The calls of a function whose host has crashed have no effect, and never return.
    const begin =
      isCutOff === undefined
        ? () => this.begin(act, done)
        : () =>
            this.begin(
              () => isCutOff() || act(),
              (outcome) => isCutOff() || done(outcome),
            );
    if (this.free > 0) begin();
    else this.waiting.push(begin);
  }

  /** Calls `act` at once, and `done` later in the same event: for what takes no time and disturbs no other call. */
  runAtOnce(act: () => unknown, done: (outcome: Outcome) => void): void {
    this.underWay++;
    const outcome = outcomeOf(act);
    this.owner.loop.afterTicks(() => {
      this.underWay--;
      done(outcome);
    });
  }

  private begin(act: () => unknown, done: (outcome: Outcome) => void): void {
    const { kernel, random } = this.owner;
    this.free--;
    kernel.at(kernel.now + drawLatency(kernel.fileCalls, random), () => {
      if (this.owner.alive) kernel.called();
      this.carryOut(act, done);
    });
  }

  private carryOut(act: () => unknown, done: (outcome: Outcome) => void): void {
    if (!this.owner.alive) return;
    const outcome = outcomeOf(act);
    if (!this.owner.alive) return;
    if (isSyncing(outcome)) {
      const syncing = outcome.value;
      this.owner.kernel.at(syncing.sync.done, () => this.end(syncing.finish(), done));
    } else if ('error' in outcome && outcome.error instanceof EmptyPipe)
      outcome.error.whenReady(() => this.carryOut(act, done));
    else this.end(outcome, done);
  }

  private end(outcome: Outcome, done: (outcome: Outcome) => void): void {
    this.free++;
    this.waiting.shift()?.();
    this.owner.enter(() => {
      this.underWay--;
      done(outcome);
    });
  }
}

export function isSyncing(outcome: Outcome): outcome is { readonly value: Syncing } {
  return 'value' in outcome && outcome.value instanceof Syncing;
}

export function outcomeOf(act: () => unknown): Outcome {
  try {
    return { value: act() };
  } catch (error) {
    return { error };
  }
}
