import type { ServerBinary } from '../../../core/world/process-deployment.ts';
import type { Host, Running } from '../../node/machine/host.ts';
import type { ProgramToRun } from '../../node/process/program.ts';
import type { StartedPrograms } from '../installed-programs/started-programs.ts';

/** The program that runs for a server that a test named: an installed binary, or the description of an emulator. */
export type StartedServer = ServerBinary | string;

/** Receives the result of a start. */
export interface StartListener {
  /** Called when the program has started. `server` is set if the test named a server. */
  begun(running: Running, server?: StartedServer): void;
  /** Called if the program cannot be started. `why` includes advice. */
  refused(why: string): void;
}

/** Starts one kind of program on the hosts of a run: `NodeLauncher` or `TracedLauncher`. */
export interface Launcher {
  /** Starts a program or a named server. `program` is unresolved, as the test specified it. */
  start(host: Host, program: ProgramToRun, listener: StartListener): void;
}

/** The inputs from the real machine that every launcher needs. */
export interface LauncherOptions {
  /** The directories to search for programs. */
  readonly path: readonly string[];
  readonly started: StartedPrograms;
}

/** The environment, user and working directory that a container gives its programs. */
export interface ContainerContext {
  readonly env: Readonly<Record<string, string>>;
  /** `user` or `user:group`, by name or ID; empty for root. */
  readonly user: string;
  readonly folder: string;
}
