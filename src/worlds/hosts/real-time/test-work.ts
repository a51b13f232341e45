import { AsyncLocalStorage, createHook } from 'node:async_hooks';

/** The parts of Node's timers and handles that say whether they are still active. */
interface Resource {
  readonly _destroyed?: boolean;
  readonly bytesWritten?: number;
  hasRef?(): boolean | undefined;
}

interface Tracked {
  readonly type: string;
  readonly resource: Resource;
  /** For a connection, the value of `bytesWritten` at its last read. */
  writtenAtLastRead: number;
}

const TIMER = 'a timer';
const REQUEST = 'a network request';
const CALL = 'an asynchronous call';

/**
 * Map async resource types to descriptions of pending work. A `LONG_LIVED` resource stays active until it is closed, and a
 * `ONE_SHOT` resource ends with its only callback.
 */
const LONG_LIVED: Readonly<Record<string, string>> = {
  Timeout: TIMER,
  TCPWRAP: REQUEST,
  PROCESSWRAP: CALL,
  WORKER: CALL,
};
const ONE_SHOT: Readonly<Record<string, string>> = {
  Immediate: TIMER,
  TCPCONNECTWRAP: REQUEST,
  GETADDRINFOREQWRAP: REQUEST,
  FSREQCALLBACK: CALL,
  FSREQPROMISE: CALL,
};

const currentWork = new AsyncLocalStorage<TestWork | undefined>();

/** Tracks the asynchronous work that a test starts in a real process, which a test runner may share with other tests. */
export class TestWork {
  /** Number of pending tool calls. */
  calls = 0;
  private readonly tracked = new Map<number, Tracked>();
  private pruneAt = 1_000;
  private readonly onUncaught: (error: unknown, how: string) => void;
  private readonly hook = createHook({
    init: (id, type, _, resource) => {
      if (!(type in LONG_LIVED || type in ONE_SHOT) || currentWork.getStore() !== this) return;
      this.tracked.set(id, { type, resource, writtenAtLastRead: 0 });
      if (this.tracked.size > this.pruneAt) this.prune();
    },
    before: (id) => {
      const entry = this.tracked.get(id);
      if (entry?.type === 'TCPWRAP') entry.writtenAtLastRead = entry.resource.bytesWritten ?? 0;
      else if (entry !== undefined && entry.type in ONE_SHOT) this.tracked.delete(id);
    },
  });

  /** `onUncaught` receives this work's uncaught errors if a test runner owns the process. */
  constructor(onUncaught: (error: unknown, how: string) => void) {
    this.onUncaught = onUncaught;
  }

  /** Calls the test's function. `isShared` means that a test runner owns the process. */
  run(test: () => void, isShared: boolean): void {
    this.hook.enable();
    if (isShared)
      process.on('uncaughtExceptionMonitor', this.onException).on('unhandledRejection', this.onRejection);
    currentWork.run(this, test);
  }

  /** Calls `action` without tracking the asynchronous work that it starts. This is for Momus's own work. */
  static outside<T>(action: () => T): T {
    return currentWork.run(undefined, action);
  }

  /** Wraps an object's methods so that their work is not tracked. Other properties are copied. */
  static untracked<T extends object>(object: T): T {
    const wrapped = Object.entries(object).map(([name, value]) => [
      name,
      typeof value === 'function' ? (...args: unknown[]) => TestWork.outside(() => value(...args)) : value,
    ]);
    return Object.fromEntries(wrapped);
  }

  /** The kinds of work that are pending. */
  get pending(): string[] {
    const kinds = [...this.tracked.values()]
      .filter(isPending)
      .map(({ type }) => LONG_LIVED[type] ?? ONE_SHOT[type]!);
    return [...new Set([...kinds, ...(this.calls > 0 ? [CALL] : [])])];
  }

  close(): void {
    this.hook.disable();
    process.off('uncaughtExceptionMonitor', this.onException).off('unhandledRejection', this.onRejection);
  }

  private readonly onException = (error: unknown): void => {
    if (currentWork.getStore() === this) this.onUncaught(error, 'uncaught exception');
  };

  private readonly onRejection = (error: unknown): void => {
    if (currentWork.getStore() === this) this.onUncaught(error, 'unhandled rejection');
  };

  private prune(): void {
    for (const [id, { resource }] of this.tracked)
      if (resource._destroyed ?? resource.hasRef?.() === false) this.tracked.delete(id);
    this.pruneAt = Math.max(this.pruneAt, 2 * this.tracked.size);
  }
}

/** Whether a resource keeps the test busy. A connection counts only while it awaits a response: it has written since its last read. */
function isPending({ type, resource, writtenAtLastRead }: Tracked): boolean {
  if (resource._destroyed === true) return false;
  if (type in ONE_SHOT) return true;
  return (
    resource.hasRef?.() === true && (type !== 'TCPWRAP' || (resource.bytesWritten ?? 0) > writtenAtLastRead)
  );
}
