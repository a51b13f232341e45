import { fileURLToPath } from 'node:url';
import { drawLatency, type Latency } from '../../../../core/faults/latency.ts';
import { type NodeFlags, readNodeCommand } from '../../process/node-command.ts';
import type { Binding, Untyped } from '../../realm/internals.ts';
import { PortEnd } from '../../threads/port-end.ts';
import type { Thread } from '../../threads/thread-group.ts';
import type { Handle, Owner } from '../owner.ts';
import { withOverrides } from '../pass-through.ts';
import { Referenced } from '../referenced.ts';
import { unsupportedFeatureError } from '../unsupported.ts';
import { portFor } from './messaging.ts';

/** Time from `new Worker` until the thread runs its first line. */
const START_LATENCY: Latency = { base: 10_000_000, tail: 10_000_000 };

/** Delay from a thread's exit to the `exit` event. */
const EXIT_DELAY_NS = 10_000;

/** Makes piscina and tinypool wait for messages between tasks instead of blocking in `Atomics.wait`. */
const POOL_ENV = { PISCINA_DISABLE_ATOMICS: '1' };

/** Exit code of a thread that was ended by `terminate()`. */
const TERMINATED = 1;

/**
 * Default resource limits in MB: young generation, old generation, code range and stack. They are reported but not
 * enforced.
 */
const DEFAULT_LIMITS = [48, 2048, 0, 4];

/** Parses the `execArgv` flags of a worker. */
function flagsOf(owner: Owner, execArgv: readonly string[]): NodeFlags {
  const command = readNodeCommand([...execArgv, 'thread']);
  if (typeof command === 'string')
    throw unsupportedFeatureError(owner, `worker_threads: a thread with the flags ${execArgv.join(' ')}`);
  return command.flags;
}

/** `internalBinding('worker')`: each thread is a separate realm in the same simulated process. */
export function worker(owner: Owner, real: Binding): Binding {
  const { group, kernel, program } = owner;
  const currentThread = program.thread;

  class Worker extends Referenced implements Handle {
    readonly threadId = ++group.lastThread;
    readonly messagePort: Untyped;
    onexit: ((code: number, error: null, reason: null) => void) | null = null;
    private state: 'new' | 'runs' | 'over' = 'new';
    private thread: Thread | null = null;
    private readonly port: PortEnd;
    private readonly file: string;
    /**
     * The `env` option: an explicit environment, null for a copy of the parent's, or undefined to share the parent's.
     */
    private readonly env: Readonly<Record<string, string>> | null | undefined;
    private readonly threadName: string;
    private readonly flags: NodeFlags | undefined;
    private readonly limits: Float64Array;

    constructor(
      url: unknown,
      env: Untyped,
      flags: readonly unknown[] | undefined,
      limits: Float64Array,
      ...rest: readonly unknown[]
    ) {
      super();
      const [parentEnd, childEnd] = PortEnd.pair();
      this.messagePort = portFor(owner, parentEnd);
      this.port = childEnd;
      this.file = url == null ? '[worker eval]' : String(url);
      this.env = env;
      this.flags = flags == null ? program.flags : flagsOf(owner, flags.map(String));
      this.limits = limits.map((limit, i) => (limit > 0 ? limit : DEFAULT_LIMITS[i]!));
      const name = rest.at(-1);
      this.threadName = typeof name === 'string' ? name : '';
    }

    get keepsAlive(): boolean {
      return this.isRefed && this.state === 'runs';
    }

    startThread(): void {
      this.state = 'runs';
      owner.handles.add(this);
      kernel.at(kernel.now + drawLatency(START_LATENCY, owner.random), () => {
        if (this.state === 'runs' && owner.alive) this.begin();
      });
    }

    private begin(): void {
      const { threadId: id, threadName: name, port, file, limits } = this;
      const { env } = owner.realm.process;
      const sharedEnv = this.env === undefined ? env : undefined;
      this.thread = owner.startThread(
        { id, name, group, port, limits, sharedEnv },
        {
          ...program,
          file: file.startsWith('file:') ? fileURLToPath(file) : file,
          args: [],
          env: { ...POOL_ENV, ...(this.env ?? env) },
          flags: this.flags,
          text: undefined,
        },
        (code) => this.ended(code),
      );
    }

    private ended(code: number): void {
      if (this.state === 'over') return;
      this.state = 'over';
      owner.later(EXIT_DELAY_NS, () => {
        owner.handles.delete(this);
        this.onexit?.(code, null, null);
      });
    }

    stopThread(): void {
      this.thread?.kill();
      this.ended(TERMINATED);
    }

    abandon(): void {
      this.state = 'over';
      this.thread?.kill();
    }

    getResourceLimits(): Float64Array {
      return this.limits;
    }

    loopStartTime(): number {
      return this.thread === null ? -1 : 0;
    }

    loopIdleTime(): number {
      return 0;
    }
  }

  let port: Untyped;
  return withOverrides(real, {
    Worker,
    isMainThread: currentThread === undefined,
    isInternalThread: false,
    threadId: currentThread?.id ?? 0,
    threadName: currentThread?.name ?? 'main',
    ownsProcessState: currentThread === undefined,
    resourceLimits: currentThread?.limits ?? new Float64Array(real.kTotalResourceLimitCount),
    getEnvMessagePort: () => currentThread && (port ??= portFor(owner, currentThread.port)),
  });
}
