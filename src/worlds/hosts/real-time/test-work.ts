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
 * Async resource types that last until they are closed (`LASTING`), and types that end with their only callback
 * (`SINGLE`).
 */
const LASTING: Readonly<Record<string, string>> = {
  Timeout: TIMER,
  TCPWRAP: REQUEST,
  PROCESSWRAP: CALL,
  WORKER: CALL,
};
const SINGLE: Readonly<Record<string, string>> = {
  Immediate: TIMER,
  TCPCONNECTWRAP: REQUEST,
  GETADDRINFOREQWRAP: REQUEST,
  FSREQCALLBACK: CALL,
  FSREQPROMISE: CALL,
};

const current = new AsyncLocalStorage<TestWork | undefined>();

/** Tracks the asynchronous work that a test starts in a real process, which a test runner may share with other tests. */
export class TestWork {
  /** Number of pending tool calls. */
  calls = 0;
  private readonly tracked = new Map<number, Tracked>();
  private pruneAt = 1_000;
  private readonly onUncaught: (error: unknown, how: string) => void;
  private readonly hook = createHook({
    init: (id, type, _, resource) => {
      if (!(type in LASTING || type in SINGLE) || current.getStore() !== this) return;
      this.tracked.set(id, { type, resource, writtenAtLastRead: 0 });
      if (this.tracked.size > this.pruneAt) this.prune();
    },
    before: (id) => {
      const one = this.tracked.get(id);
      if (one?.type === 'TCPWRAP') one.writtenAtLastRead = one.resource.bytesWritten ?? 0;
      else if (one !== undefined && one.type in SINGLE) this.tracked.delete(id);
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
    current.run(this, test);
  }

  /** Calls `act` without tracking its work, which is Momus's own. */
  static outside<T>(act: () => T): T {
    return current.run(undefined, act);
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
      .map(({ type }) => LASTING[type] ?? SINGLE[type]!);
    return [...new Set([...kinds, ...(this.calls > 0 ? [CALL] : [])])];
  }

  close(): void {
    this.hook.disable();
    process.off('uncaughtExceptionMonitor', this.onException).off('unhandledRejection', this.onRejection);
  }

  private readonly onException = (error: unknown): void => {
    if (current.getStore() === this) this.onUncaught(error, 'uncaught exception');
  };

  private readonly onRejection = (error: unknown): void => {
    if (current.getStore() === this) this.onUncaught(error, 'unhandled rejection');
  };

  private prune(): void {
    for (const [id, { resource }] of this.tracked)
      if (resource._destroyed ?? resource.hasRef?.() === false) this.tracked.delete(id);
    this.pruneAt = Math.max(this.pruneAt, 2 * this.tracked.size);
  }
}

function isPending({ type, resource, writtenAtLastRead }: Tracked): boolean {
  if (resource._destroyed === true) return false;
  if (type in SINGLE) return true;
  return (
    resource.hasRef?.() === true && (type !== 'TCPWRAP' || (resource.bytesWritten ?? 0) > writtenAtLastRead)
  );
}
