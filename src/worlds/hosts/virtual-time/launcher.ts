import type { ServerBinary } from '../../../core/world/process-deployment.ts';
import type { Host, Running } from '../../node/machine/host.ts';
import type { ProgramToRun } from '../../node/process/program.ts';
import type { StartedPrograms } from '../installed-programs/started-programs.ts';

/** The program that runs where a test named a server: one of this machine, or a description of its emulator. */
export type StartedServer = ServerBinary | string;

/** Receives the result of a start. */
export interface StartListener {
  /** `server`: set where the test named one. */
  begun(running: Running, server?: StartedServer): void;
  /** The program can't be started; `why` also says what to do. */
  refused(why: string): void;
}

/** Starts one kind of program on the hosts of a run: `NodeLauncher` or `TracedLauncher`. */
export interface Launcher {
  /** Starts a program, or a server by its name. `program`: as the test names it. */
  start(host: Host, program: ProgramToRun, listener: StartListener): void;
}

/** The inputs from the real machine that every launcher needs. */
export interface LauncherOptions {
  /** Directories in which programs are searched. */
  readonly path: readonly string[];
  readonly started: StartedPrograms;
}

/** Everything that a container gives its programs besides their files. */
export interface Surroundings {
  readonly env: Readonly<Record<string, string>>;
  /** A name or a number, and a group behind a colon; empty: root. */
  readonly user: string;
  readonly folder: string;
}
