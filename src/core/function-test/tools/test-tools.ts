import type { Checker } from '../../../../checkers/checker.ts';
import type { Key } from '../../../../histories/op.ts';
import type { UnsyncedFate } from '../../faults/fault.ts';

/** A time: `'500 ms'`, `'10 s'`, `'2 min'`, `'1 h'`, `'3 days'`, or a number of milliseconds. All time in a test is virtual. */
export type Time = string | number;

/** The tools that a test function gets. */
export interface TestTools {
  /** The host with this name, which comes into being when it is first named. Others reach it by this name. */
  host(name: string, options?: HostOptions): TestHost;
  /**
   * Starts the services of a compose file, or of several, each over those before it, and answers their hosts by their names; resolves when all
   * are ready. Paths begin in the folder of the test.
   */
  compose(files: string | readonly string[], options?: ComposeOptions): Promise<ComposedHosts>;
  readonly network: TestNetwork;
  /**
   * Injects faults by chance for a while, then undoes all of them. Nemeses by their names, as on the command line, each with the hosts
   * that it is aimed at: `faults({ for: '10 s', reconnect: ['ann', 'bob'], kill: ['api'] })`.
   */
  faults(plan: FaultPlan): Promise<void>;
  sleep(time: Time): Promise<void>;
  /** A number in [0, 1); an integer in [0, below); or one of several things. From the seed, like all chance. */
  random(): number;
  random(below: number): number;
  random<T>(among: readonly T[]): T;
  /**
   * Does something, and records it in the history as an operation `f` of the program or client that calls. The answer of `act` is its result; without an
   * answer that is `value`. An error leaves open whether it took effect, and is not thrown on: the answer is undefined then. A failed assertion, a checker's
   * violation and a programming error (`TypeError`, `ReferenceError`) are thrown on, and fail the test even if it catches them.
   */
  record<V, R>(
    f: string,
    value: V,
    act: (value: V) => R | Promise<R>,
    options?: RecordOptions,
  ): Promise<Awaited<R> | undefined>;
  /**
   * Runs so many clients, each of which does one operation after another, drawn from the seed: `clients(10, { rate: 100 }, async ({ random, record }) => ...)`.
   * Resolves when their time is over and the last operation has ended, or has had no answer for too long.
   */
  clients(count: number, options: ClientsOptions, act: (client: Client) => unknown): Promise<void>;
  /**
   * A promise that must hold whenever it is asked: now, or for a function again and again until the test ends. An error of the function says
   * nothing, but for a failed assertion or a programming error. `details` are shown where it is broken. The test goes on, and fails.
   */
  always(name: string, holds: boolean, details?: unknown): void;
  always(name: string, holds: () => boolean | Promise<boolean>): void;
  /** A promise that must come true once all `faults(...)` are over, by default within 10 s. */
  eventually(
    name: string,
    holds: () => boolean | Promise<boolean>,
    options?: EventuallyOptions,
  ): Promise<void>;
  /**
   * An event that some run of the test should see, so that a pass means something: where none of many did, Momus says so. `closeness`
   * is a number that grows as the event comes closer, such as the length of a queue that should overflow; `--explore` goes on from the
   * runs that came closest.
   */
  sometimes(name: string, happened?: boolean, closeness?: number): void;
  /** Runs checkers of `momus/checkers` on the history so far; throws if one finds a violation, or has no verdict. That result counts even if the test catches the error. */
  check(...checkers: readonly Checker[]): Promise<void>;
}

export interface HostOptions {
  /**
   * Folder with an unpacked container image, seen from that of the test: its programs, libraries and files are all that programs of the host see. What they change there is
   * gone after the run. In virtual time alone.
   */
  readonly root?: string;
  /**
   * Folders of the image in which the first program of the host finds what its first start makes, such as the data folder of a database. That start is made once, on a machine that
   * is alone, and kept for all runs.
   */
  readonly keep?: string | readonly string[];
}

export interface ComposeOptions {
  /** Profiles whose services run too. Default: those that COMPOSE_PROFILES names. */
  readonly profiles?: readonly string[];
  /** These services and what they depend on. Default: all. */
  readonly services?: readonly string[];
  /** Variables that the files may name, before those of this process and `.env`. */
  readonly env?: Readonly<Record<string, string>>;
}

/** The host of each service by its name. */
export type ComposedHosts = Readonly<Record<string, TestHost>>;

export interface FaultPlan {
  /** How long; default: 10 s. */
  readonly for?: Time;
  /** A nemesis with the hosts that it is aimed at, the link between two (`'api/db'`), or `true` for all hosts. */
  readonly [nemesis: string]: readonly string[] | string | true | Time | undefined;
}

export interface ClientsOptions extends Pick<RecordOptions, 'fails' | 'timeout'> {
  /** Operations a second of all of them together; default: 100. A client that waits for an answer begins no other operation. */
  readonly rate?: number;
  /** Time after which they end; default: 10 s. */
  readonly for?: Time;
  /** Operations in all, in place of a time. */
  readonly operations?: number;
  /** The host on which they run, or several among which they are shared out; default: each has one of its own, `client1`, `client2` ... */
  readonly on?: string | readonly string[];
}

/** The tools that the function of a client gets: those of the test, with draws of its own. */
export interface Client extends Omit<TestTools, 'clients'> {
  /** Its name: `client1`, `client2` ... */
  readonly client: string;
}

export interface EventuallyOptions {
  readonly within?: Time;
}

export interface RecordOptions {
  /** The object that the operation is about, where there are several alike. */
  readonly key?: Key;
  /** Whether this error proves that there was no effect; default: the connection was refused, and its machine has sent nothing meanwhile. */
  readonly fails?: (error: unknown) => boolean | Promise<boolean>;
  /** Time after which the caller goes on without an answer, so that the outcome is unknown; default: never, for `clients` 5 s. */
  readonly timeout?: Time;
}

/** Output of a command, and how it ended. */
export interface CommandResult {
  readonly stdout: string;
  readonly stderr: string;
  /** 0, except in the error of a command that has failed: null where a fault has ended it. */
  readonly exitCode: number | null;
}

export interface StartOptions {
  readonly args?: readonly (string | number)[];
  readonly env?: Readonly<Record<string, string>>;
}

/**
 * A machine of the test, with a network, a disk and a clock of its own. Faults happen at once in the simulator; their promises are for worlds
 * in real time, where they may take a while.
 */
export interface TestHost {
  readonly name: string;
  /** IPv4. */
  readonly address: string;
  /** Everything that its programs have printed so far. */
  readonly output: string;
  /**
   * Starts a program: a file beside the test, also by `node` and its flags, or a server by its name (`postgres`, `redis`, `mqtt`). Resolves once it listens, or when its
   * file has been run to the end and it has not begun to listen a second later. Rejects if it fails before that.
   */
  start(program: string, ...args: readonly (string | number | StartOptions)[]): Promise<void>;
  /**
   * Calls a function of the test as if it ran on this machine: its connections, files, name and the time of day are this machine's. When the machine is killed
   * the function goes no further than its next `record` or `sleep`, and its promise resolves without a value.
   */
  run<A extends readonly unknown[], R>(act: (...args: A) => R, ...args: A): R;
  /**
   * Runs a command there to its end, beside what was started: `run('python3', 'buy.py')`. Rejects if it ends with another exit code than 0, or a fault ends its machine; that error also
   * has what it has printed, and its `exitCode`. The command isn't started again.
   */
  run(program: string, ...args: readonly (string | number | StartOptions)[]): Promise<CommandResult>;
  /** Ends its programs at once (SIGKILL). Its files stay, synced or not. */
  kill(): Promise<void>;
  /** Ends its programs and starts them again, or starts what was killed; resolves as `start` does. */
  restart(): Promise<void>;
  /**
   * Resolves once others can count on its programs, as now seen: a service of a compose file once its health check passes. Rejects if one has ended with an error, or
   * isn't ready after 2 min.
   */
  ready(): Promise<void>;
  /** Stops its programs until `resume`. */
  pause(): Promise<void>;
  resume(): Promise<void>;
  /** The machine goes dark: its programs end, and what was not synced is lost, or there in part. `restart` brings it back. */
  losePower(fate?: UnsyncedFate): Promise<void>;
}

/** Faults of the network by hand. Hosts by their names; without a second one, all others are meant. */
export interface TestNetwork {
  /** Cuts hosts off from each other. `way`: only what the first one sends (`out`) is lost, or only what it would receive (`in`). */
  cut(host: string, other?: string, way?: 'out' | 'in'): Promise<void>;
  heal(host?: string, other?: string): Promise<void>;
  /** Breaks every connection at once; both ends notice. */
  reset(host: string, other?: string): Promise<void>;
}
