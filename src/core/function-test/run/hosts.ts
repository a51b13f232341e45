import type { Fault, NodeId } from '../../faults/fault.ts';
import type { LastOutput, Servers } from '../../spec/outcome.ts';
import type { TestSpec } from '../../spec/test-spec.ts';
import type { CommandEnd } from '../../world/command-end.ts';
import type { Nanos } from '../../world/nanos.ts';
import type { TestSuite } from '../../world/test-commands.ts';
import type { Cancel, World } from '../../world/world.ts';
import type { Backend, Done } from '../tools/backend.ts';
import type { Place } from './failure.ts';

/** A program that a test wants to start on a host. */
export interface ProgramToStart {
  /** As the test names it: a file beside it, a server, any program of this machine. */
  readonly file: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** The folder of the test. */
  readonly folder: string;
}

/**
 * The hosts of one run, with the time that passes there and the process in which the test's function runs. Hosts come into being when the test
 * names them. Answers go to callbacks, which in virtual time may be called at once: a promise would let time pass.
 */
export interface Hosts {
  /** All hosts so far, that of the test itself included. */
  readonly names: readonly NodeId[];
  /** Time since the run began. */
  now(): Nanos;
  /** Calls `wake` once `delay` has passed; after none at all, once the code that runs now has come to its end. */
  after(delay: Nanos, wake: () => void): Cancel;
  /** Makes a host of this name, unless there is one. */
  add(name: NodeId): void;
  addressOf(host: NodeId): string;
  /** Gives a host the folder with an unpacked image as its root. `kept`: folders there that have what the first start of its program makes. A text says why it can't have it. */
  setRoot(host: NodeId, folder: string, kept: readonly string[]): string | null;
  /** Whether a program or a function of the test ever ran there, so that a fault would hit something. */
  isUsed(host: NodeId): boolean;
  /** Everything that its programs have printed, where Momus has started them. */
  outputOf(host: NodeId): string;
  /** The last lines of output that is kept in logs of the hosts. */
  lastLines?(): LastOutput;
  /** The programs that ran where the test named a server, if that could mean several. */
  servers?(): Servers;
  /** The images that services of compose files use; undefined: there are none. */
  images?(): TestSpec['images'];
  /** Variables that compose files read from the environment; undefined: there were none. */
  variables?(): TestSpec['variables'];
  /** Notes for the user on this machine, which the history has not, since it is to repeat on others. */
  readonly notes?: readonly string[];
  /** Starts a program; `done` is called when others can count on it. */
  start(host: NodeId, program: ProgramToStart, done: Done): void;
  /** Runs a program to its end, which no fault lets begin anew. */
  execute(host: NodeId, program: ProgramToStart, done: (end: CommandEnd) => void): void;
  /** Calls back when others can count on all programs that have just begun on a host. */
  ready(host: NodeId, done: Done): void;
  /** Looks anew whether others can count on all programs of a host; with an error where one has ended. */
  stillReady(host: NodeId, done: Done): void;
  readonly compose: Backend['compose'];
  /** The test commands of the services that `compose` started last. */
  readonly suite?: TestSuite | undefined;
  /** Records what programs have sent until now, so that it stands before the next event of the test. */
  receiveMessages?(): void;
  /** Explains errors of the network, where the world knows more of it than programs do. */
  readonly hints?: NetworkExplanations;
  /** These hosts as nemeses see them. */
  asWorld(): World;
  /** Runs the test's function, and lets time pass until `ended` resolves. */
  play(ended: Promise<void>): Promise<void>;
  /** The kinds of work that the test's own process still waits for, such as `a timer`. Idle connections are none. */
  pendingWork(): readonly string[];
  /** Undoes every fault, ends every program, and returns counts of what happened. */
  stop(): Promise<Readonly<Record<string, number>>>;
  /** Finds the line at which a test waited that had to be ended, where that takes another run. */
  findPlace?(): Promise<Partial<Place>>;
}

export interface NetworkExplanations {
  explain(error: string, host: NodeId): string | undefined;
  /** Why a connection was refused last: to an address, or from a host; default: of all. */
  whyRefused(key?: string, isHttp?: boolean): string | undefined;
}

/** A process whose code calls tools of the test: the test's own, or that of a program on a simulated machine. */
export interface Caller {
  /** The host on which it runs. */
  readonly host: NodeId;
  /** Stands for it in the history, where its operations end with it. */
  readonly program: object;
  /** False once it was killed; its code may still run to its next system call. */
  isAlive(): boolean;
  /** From now on `where` says for which host the code of this process acts; undefined: for its own. */
  readonly setWhere: Backend['setWhere'];
  /** How often faults have ended the programs of a host; absent in real time. */
  readonly killsOf?: Backend['killsOf'];
  /** Begins a function that acts for a program on a host; `killed` is called when that is killed. Returns what ends it. */
  visit(host: NodeId, killed: () => void): () => void;
  /** Makes a callback that enters this process, and keeps it alive until then. */
  entering(done: Done): Done;
  /** Injects a fault that this process asks for; `begin` is called when it strikes, and what that returns with the effect. */
  inject(fault: Fault, begin: () => (effect: unknown) => void, done: Done): void;
}
