import type { Checker } from '../../../../checkers/checker.ts';
import type { Key } from '../../../../histories/op.ts';
import type { UnsyncedFate } from '../../faults/fault.ts';

/**
 * A duration: `'500 ms'`, `'10 s'`, `'2 min'`, `'1 h'`, `'3 days'`, or a number of milliseconds. It is
 * virtual time unless the test runs in a real-time world.
 */
export type Time = string | number;

/** The tools passed to a test function. `momus/test` also exports each of them by name. */
export interface TestTools {
  /**
   * Returns the host with this name, creating it on first use. The name is also its host name on the network.
   */
  host(name: string, options?: HostOptions): TestHost;
  /**
   * Starts the services of one or more compose files; later files override earlier files. Resolves to the
   * hosts by service name once all services are ready. Paths are relative to the test file.
   */
  compose(files: string | readonly string[], options?: ComposeOptions): Promise<ComposedHosts>;
  /** Injects network faults manually. */
  readonly network: TestNetwork;
  /**
   * Injects random faults for a while, then heals them. Each key names a nemesis, as on the command line, and
   * its value lists the target hosts: `faults({ for: '10 s', reconnect: ['ann', 'bob'], kill: ['api'] })`.
   */
  faults(plan: FaultPlan): Promise<void>;
  /** Waits for the given duration. */
  sleep(time: Time): Promise<void>;
  /** Returns a random number in [0, 1), determined by the seed. */
  random(): number;
  /** Returns a random integer in [0, `below`), determined by the seed. */
  random(below: number): number;
  /** Returns a random element of `among`, determined by the seed. */
  random<T>(among: readonly T[]): T;
  /**
   * Calls `act(value)` and records it in the history as operation `f` of the calling client or program. The
   * operation's result is what `act` returns, or `value` if it returns nothing.
   *
   * If `act` throws, the outcome is indeterminate (`info`) unless `options.fails` says otherwise, and
   * `record` resolves to undefined. Failed assertions, checker violations and programming errors
   * (`TypeError`, `ReferenceError`) are rethrown, and fail the test even if it catches them.
   */
  record<V, R>(
    f: string,
    value: V,
    act: (value: V) => R | Promise<R>,
    options?: RecordOptions,
  ): Promise<Awaited<R> | undefined>;
  /**
   * Runs `count` concurrent clients, each calling `act` in a loop: `clients(10, { rate: 100 }, async ({
   * random, record }) => ...)`. Resolves when the time is up and the last operation has completed or timed
   * out.
   */
  clients(count: number, options: ClientsOptions, act: (client: Client) => unknown): Promise<void>;
  /**
   * Asserts an invariant now. If `holds` is false, the test continues but fails, and the report shows
   * `details`.
   */
  always(name: string, holds: boolean, details?: unknown): void;
  /**
   * Asserts an invariant by evaluating `holds` repeatedly until the test ends. Errors thrown by `holds` are
   * ignored, except for failed assertions and programming errors. A violation shows `details`, or their result if
   * they are a synchronous function.
   */
  always(name: string, holds: () => boolean | Promise<boolean>, details?: unknown): void;
  /**
   * Asserts a liveness property: `holds` must become true after all `faults(...)` have ended, by default
   * within 10 s.
   */
  eventually(
    name: string,
    holds: () => boolean | Promise<boolean>,
    options?: EventuallyOptions,
  ): Promise<void>;
  /**
   * Declares an event that should happen in at least one run; Momus reports it if none of many runs reached
   * it. `closeness` is a number that grows as the event gets nearer, such as the length of a queue that
   * should overflow. `--explore` branches from the runs that came closest.
   */
  sometimes(name: string, happened?: boolean, closeness?: number): void;
  /**
   * Runs checkers from `momus/checkers` on the history so far. Throws if a checker finds a violation or
   * cannot decide. The result counts even if the test catches the error.
   */
  check(...checkers: readonly Checker[]): Promise<void>;
}

/** Options of `host`. */
export interface HostOptions {
  /**
   * Directory with an unpacked container image, relative to the test file. Programs on the host see only the
   * image's files, and their changes are discarded after the run. Requires virtual time.
   */
  readonly root?: string;
  /**
   * Directories in the image that the host's first program initializes on its first start, such as a
   * database's data directory. That start runs once, on an isolated host, and its result is cached for all
   * runs.
   */
  readonly keep?: string | readonly string[];
}

/** Options of `compose`. */
export interface ComposeOptions {
  /** Compose profiles to enable. Default: the value of `COMPOSE_PROFILES`. */
  readonly profiles?: readonly string[];
  /** Services to start, along with their dependencies. Default: all. */
  readonly services?: readonly string[];
  /** Variables for interpolation in the files. They override the environment and `.env`. */
  readonly env?: Readonly<Record<string, string>>;
  /**
   * Runs the services as an Antithesis test suite: one of their test templates, or only the faults if they
   * have none. `compose` then resolves when the suite has finished. Requires virtual time.
   */
  readonly templates?: boolean | TemplateOptions;
}

/** The option `templates` of `compose`. */
export interface TemplateOptions {
  /** The template to run. Default: the seed chooses one. */
  readonly name?: string;
  /** How long to keep starting drivers and injecting faults. Default: 30 s. */
  readonly for?: Time;
  /**
   * The nemeses and their targets, as in `faults`. For `kill`, `pause` and `disk`, `true` spares the hosts
   * with test commands. Default: `{ partition: true, packet: true, pause: true }`.
   */
  readonly faults?: FaultPlan;
}

/** The hosts that `compose` started, by service name. */
export type ComposedHosts = Readonly<Record<string, TestHost>>;

/**
 * The argument of `faults`: a duration, and the targets of each nemesis by its name. A target is a list of
 * hosts, a link between two hosts (`'api/db'`), or `true` for all hosts.
 */
export interface FaultPlan {
  /** How long to inject faults. Default: 10 s. */
  readonly for?: Time;
  /** The targets of the nemesis with this name. */
  readonly [nemesis: string]: readonly string[] | string | true | Time | undefined;
}

/** Options of `clients`. */
export interface ClientsOptions extends Pick<RecordOptions, 'fails' | 'timeout'> {
  /** Total operations per second. Default: 100. Each client has at most one operation in progress. */
  readonly rate?: number;
  /** How long the clients run. Default: 10 s. */
  readonly for?: Time;
  /** Total number of operations to run, instead of a duration. */
  readonly operations?: number;
  /**
   * Host or hosts to distribute the clients over. Default: one host per client, named `client1`, `client2`
   * ...
   */
  readonly on?: string | readonly string[];
}

/** The tools passed to each client of `clients`: the test's tools, with a separate random stream. */
export interface Client extends Omit<TestTools, 'clients'> {
  /** The client's name: `client1`, `client2` ... */
  readonly client: string;
}

/** Options of `eventually`. */
export interface EventuallyOptions {
  /** Deadline, counted from the end of the faults. Default: 10 s. */
  readonly within?: Time;
  /** Shown if the deadline passes. A function is called only then, so it can query the state that was reached. */
  readonly details?: unknown;
}

/** Options of `record`. */
export interface RecordOptions {
  /** The key that the operation acts on, if the test has several independent objects. */
  readonly key?: Key;
  /**
   * Returns true if the error proves that the operation had no effect (`fail` rather than `info`). Default:
   * the connection was refused, and the caller's host sent nothing during the operation.
   */
  readonly fails?: (error: unknown) => boolean | Promise<boolean>;
  /**
   * How long to wait before recording the outcome as indeterminate (`info`) and continuing. Default: no
   * limit, or 5 s within `clients`.
   */
  readonly timeout?: Time;
}

/** The output and exit code of a command started with `TestHost.run`. */
export interface CommandResult {
  readonly stdout: string;
  readonly stderr: string;
  /** 0 on success. On the error of a failed command: its exit code, or null if a fault killed it. */
  readonly exitCode: number | null;
}

/** Options of `TestHost.start` and `TestHost.run`. */
export interface StartOptions {
  /** Command-line arguments. */
  readonly args?: readonly (string | number)[];
  /** Additional environment variables. */
  readonly env?: Readonly<Record<string, string>>;
  /**
   * The working directory, relative to the test file, in which the program finds files such as `.env`. The program itself may be named
   * relative to either. Default: the directory of the test file.
   */
  readonly cwd?: string;
}

/**
 * A machine in a test, with its own network address, disk and clock. Faults take effect immediately in the
 * simulator. Await them anyway: in real-time worlds they take time.
 */
export interface TestHost {
  /** The host name. */
  readonly name: string;
  /** The IPv4 address. */
  readonly address: string;
  /** Everything that programs on this host have printed so far. */
  readonly output: string;
  /**
   * Starts a program: a file relative to the test (optionally after `node` and its flags), a command on the
   * PATH, or a server by name (`postgres`, `redis`, `mqtt`). Resolves when the program listens on a port or exits
   * successfully. Otherwise resolves after 5 s, or in real time once the program is idle. A simulated program that
   * has loaded gets only 1 s, and a traced program gets more time while it loads new files. Rejects if the program
   * fails before then.
   */
  start(program: string, ...args: readonly (string | number | StartOptions)[]): Promise<void>;
  /**
   * Calls a function as if it ran on this host, with the host's network, files, name and clock. If the host
   * is killed, the function stops at its next `record`, `sleep` or file call, and its result is undefined.
   */
  run<A extends readonly unknown[], R>(act: (...args: A) => R, ...args: A): R;
  /**
   * Runs a command on this host to completion: `run('python3', 'buy.py')`. Rejects if it exits with a
   * non-zero code or a fault kills the host; the error carries the output and `exitCode`. The command is not
   * restarted.
   */
  run(program: string, ...args: readonly (string | number | StartOptions)[]): Promise<CommandResult>;
  /** Kills the host's programs with SIGKILL. Files are kept, including unsynced writes. */
  kill(): Promise<void>;
  /** Restarts the host's programs, whether they are running or were killed. Resolves as `start` does. */
  restart(): Promise<void>;
  /**
   * Resolves when the host's programs are ready; for a compose service, when its health check passes. Rejects
   * if a program has exited with an error or is not ready after 2 minutes.
   */
  ready(): Promise<void>;
  /** Suspends the host's programs until `resume` is called. */
  pause(): Promise<void>;
  /** Resumes programs suspended by `pause`. */
  resume(): Promise<void>;
  /**
   * Simulates a power failure: programs are killed, and unsynced writes are lost in whole or in part, as
   * `fate` selects. The default is `lost` for odd seeds and `subset` for the others. Call `restart` to boot the host again.
   */
  losePower(fate?: UnsyncedFate): Promise<void>;
}

/** Manual network faults between named hosts. If `other` is omitted, a fault applies to all other hosts. */
export interface TestNetwork {
  /** Partitions `host` from `other`. With `way`, drops only what `host` sends (`out`) or receives (`in`). */
  cut(host: string, other?: string, way?: 'out' | 'in'): Promise<void>;
  /** Undoes `cut`. Without arguments, heals the whole network. */
  heal(host?: string, other?: string): Promise<void>;
  /** Resets every connection between the hosts; both ends notice. */
  reset(host: string, other?: string): Promise<void>;
}
