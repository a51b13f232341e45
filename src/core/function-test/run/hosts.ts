import type { Fault, NodeId } from '../../faults/fault.ts';
import type { LastOutput, Servers } from '../../spec/outcome.ts';
import type { TestSpec } from '../../spec/test-spec.ts';
import type { CommandEnd } from '../../world/command-end.ts';
import type { CallOrigin, TestSurvey } from '../../world/interleaving.ts';
import type { Nanos } from '../../world/nanos.ts';
import type { TestSuite } from '../../world/test-commands.ts';
import type { Cancel, World } from '../../world/world.ts';
import type { Backend, Done, Step, StepAction } from '../tools/backend.ts';
import type { Place } from './failure.ts';

/** A program that a test wants to start on a host. */
export interface ProgramToStart {
  /** The name that the test gave: a file next to the test, a server, or any installed program. */
  readonly file: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** The working directory: that of the test file, unless `hasOwnDirectory`. */
  readonly folder: string;
  readonly hasOwnDirectory?: true;
}

/**
 * The hosts of one run, with their clock and the process that runs the test function. A host is created when the test first
 * names it. Results go to callbacks, which may be synchronous in virtual time: a promise would let time pass.
 */
export interface Hosts {
  /** The names of all hosts so far, including the test's own host. */
  readonly names: readonly NodeId[];
  /** Time since the run began. */
  now(): Nanos;
  /** Calls `wake` after `delay`. With a delay of 0, calls it once the currently running code has finished. */
  after(delay: Nanos, wake: () => void): Cancel;
  /** Creates a host, unless it already exists. */
  add(name: NodeId): void;
  addressOf(host: NodeId): string;
  /**
   * Makes `folder`, an unpacked image, the host's root directory. `kept` lists the directories in it that hold the data
   * created by the program's first start. Returns an error message, or null on success.
   */
  setRoot(host: NodeId, folder: string, kept: readonly string[]): string | null;
  /** Whether a program or a test function ever ran on the host, so that a fault would hit something. */
  isUsed(host: NodeId): boolean;
  /** The output of the programs that Momus started on the host. */
  outputOf(host: NodeId): string;
  /** The last lines of the hosts' log files. */
  lastLines?(): LastOutput;
  /** The actual program behind each server name that could refer to several programs. */
  servers?(): Servers;
  /** The operations and databases of the test, if the run belongs to a search of interleavings. */
  survey?(): TestSurvey | undefined;
  /** The callers of a trial's calls, if the run looks for source lines. */
  callOrigins?(): readonly CallOrigin[] | undefined;
  /** The images that Compose services use, if any. */
  images?(): TestSpec['images'];
  /** The environment variables that Compose files read, if any. */
  variables?(): TestSpec['variables'];
  /** Notes about this machine. They are kept out of the history, which must replay on other machines. */
  readonly notes?: readonly string[];
  /** Converts a path as the test sees it to the path on this machine, if they differ. */
  realPath?(path: string): string;
  /** Starts a program, and calls `done` when it is ready. */
  start(host: NodeId, program: ProgramToStart, done: Done): void;
  /** Runs a program to completion. It is not restarted after a fault. */
  execute(host: NodeId, program: ProgramToStart, done: (end: CommandEnd) => void): void;
  /** Calls back when all newly started programs on a host are ready. */
  ready(host: NodeId, done: Done): void;
  /** Checks again that all programs on a host are ready. Reports an error if one has exited. */
  stillReady(host: NodeId, done: Done): void;
  readonly compose: Backend['compose'];
  /** The test commands of the services that `compose` started last. */
  readonly suite?: TestSuite | undefined;
  /** Records the messages that programs have sent so far, so that they precede the test's next event. */
  receiveMessages?(): void;
  /** Explains network errors, if the world knows more about them than programs do. */
  readonly hints?: NetworkExplanations;
  /** Returns these hosts as a `World`, for nemeses. */
  asWorld(): World;
  /** Runs the test's function, and lets time pass until `ended` resolves. */
  play(ended: Promise<void>): Promise<void>;
  /** The kinds of work that the test's own process still waits for, such as `a timer`. Idle connections do not count. */
  pendingWork(): readonly string[];
  /** Undoes every fault, ends every program, and returns the run's event counts. */
  stop(): Promise<Readonly<Record<string, number>>>;
  /** Finds the line at which an aborted test was waiting, in worlds that need a second run for that. */
  findPlace?(): Promise<Partial<Place>>;
}

export interface NetworkExplanations {
  explain(error: string, host: NodeId): string | undefined;
  /** Returns why the latest connection was refused. `key` limits the search to a target address or a source host. */
  whyRefused(key?: string, isHttp?: boolean): string | undefined;
}

/** A process that calls the test tools: the test's own process, or a program on a simulated machine. */
export interface Caller {
  /** The host on which the process runs. */
  readonly host: NodeId;
  /** Identifies the process in the recording, so that its operations end when it does. */
  readonly program: object;
  /** False once the process was killed. Its code may still run until its next system call. */
  isAlive(): boolean;
  /** Sets the function that returns the host on whose behalf the current code acts, or undefined for the process's own host. */
  readonly setHostResolver: Backend['setHostResolver'];
  /** Returns how many times faults have killed the programs of a host. Absent in real-time worlds. */
  readonly killsOf?: Backend['killsOf'];
  /** Registers a test function as a program on a host. Calls `killed` if a fault kills it. Returns a function that unregisters it. */
  visit(host: NodeId, killed: () => void): () => void;
  /** See `Backend.onStep`. */
  readonly onStep?: ((step: Step) => StepAction) | undefined;
  /** Wraps a callback so that it runs inside this process, which stays alive until then. */
  entering(done: Done): Done;
  /** Injects a fault for this process. Calls `begin` when the fault strikes, and passes the effect to the function that `begin` returns. */
  inject(fault: Fault, begin: () => (effect: unknown) => void, done: Done): void;
}
