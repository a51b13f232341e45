import type { NodeSite } from '../../../core/world/process-deployment.ts';

/** A program of a host, as a test wants it. */
export interface HostProgram {
  /** Its name in reports, as `postgres`, `server.mjs`. */
  readonly name: string;
  command(site: NodeSite): readonly [program: string, ...args: string[]];
  readonly env?: Readonly<Record<string, string>>;
  /** Its Unix user; root without. Such a program sees its own folders alone, and no project. */
  readonly user?: string | undefined;
  /** The project to which it belongs, and its working directory there. */
  readonly project?: { readonly root: string; readonly folder: string } | undefined;
  /** Whether its working directory is the host's data directory, which disk faults hit, and not its home. Ignored with `user`. */
  readonly runsInData?: boolean;
  /** A test waits for its end, so nothing starts it again. */
  readonly isCommand?: boolean;
  /** Makes what it needs before its first start. `run` runs a command on the host. */
  prepare?(site: NodeSite, run: Run): Promise<void>;
  /**
   * How to see that it is ready: a text that it prints, or a function that is asked again and again. Absent: it is
   * ready when it listens or has become idle.
   */
  readonly ready?: string | ((site: NodeSite, run: Run) => Promise<boolean>) | undefined;
  /** How long that may take, ms. Default: a minute. */
  readonly readyWithin?: number | undefined;
}

/** Runs a command to its end, as the program's user, and gives what it printed. */
export type Run = (command: readonly string[]) => Promise<string>;
