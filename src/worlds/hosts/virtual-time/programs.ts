import type { Recording } from '../../../core/function-test/run/recording.ts';
import type { ServerBinary } from '../../../core/world/process-deployment.ts';
import type { Host, HostListener, Running } from '../../node/machine/host.ts';
import type { ProgramToRun } from '../../node/process/program.ts';
import type { Simulation } from '../../sim/simulation.ts';
import type { MachineRoot } from '../../traced/kernel/files/machine-root.ts';
import type { TracedHost } from '../../traced/traced-host.ts';
import type { StartedPrograms } from '../installed-programs/started-programs.ts';

/** The program that runs where a test named a server: one of this machine, or a description of its stand-in. */
export type StartedServer = ServerBinary | string;

/** Receives the result of a start. */
export interface StartListener {
  /** `server`: set where the test named one. */
  begun(running: Running, server?: StartedServer): void;
  /** The program can't be started; `why` also says what to do. */
  refused(why: string): void;
}

/** Starts the programs of a test on simulated machines. Each world in virtual time has a class for it, in a folder beside this file. */
export interface Programs {
  /** Called for each new host. */
  addHost(host: Host): void;
  /**
   * Gives a host an image as its root, before its first program starts. `kept`: folders there in which that program finds what its first start makes. Absent: only real programs
   * have a root.
   */
  setRoot?(host: Host, root: MachineRoot, kept?: readonly string[]): void;
  /** Starts a program, or a service by its name. `program`: as the test names it. */
  start(host: Host, program: ProgramToRun, listener: StartListener): void;
  runningOn(host: Host): Iterable<Running>;
  /**
   * Gives the way to make hosts that are containers, whose programs are traced. `name` stands for them in the spec of the run. A text says why there can be none; null: this run begins
   * anew, with programs traced.
   */
  containers(name: string): MakeContainer | string | null;
  /** Looks again whether others can count on a program; false where it is known by itself. */
  lookAgain?(host: Host, running: Running): boolean;
  /** Called when the simulator has refused a simulated program something that it needs. */
  onRefused?(running: Running): void;
  /** Ends all programs, and removes their files. */
  close(): void;
}

/** Gives a host on which nothing has run yet the file system of a container. */
export type MakeContainer = (host: Host, root: MachineRoot, surroundings: Surroundings) => TracedHost;

/** Everything that a container gives its programs besides their files. */
export interface Surroundings {
  readonly env: Readonly<Record<string, string>>;
  /** A name or a number, and a group behind a colon; empty: root. */
  readonly user: string;
  readonly folder: string;
}

/** The parts of a run that its programs need. */
export interface RunOfPrograms {
  /** The date at which the run begins, ms since 1970. */
  readonly date: number;
  readonly listener: HostListener;
  readonly recording: Recording;
}

export interface ProgramsOptions extends RunOfPrograms {
  /** Directories in which programs are searched. */
  readonly path: readonly string[];
  readonly started: StartedPrograms;
}

export type MakePrograms<Options = ProgramsOptions> = (sim: Simulation, options: Options) => Programs;
