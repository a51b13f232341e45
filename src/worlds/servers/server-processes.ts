import type { ServerProcess } from '../../core/world/process-deployment.ts';

/** The processes of one node, in whichever world they run: started together, hit together. */
export interface ServerProcesses {
  /** Whether all processes that were started still run. */
  readonly alive: boolean;
  readonly paused: boolean;
  start(processes: readonly ServerProcess[]): void;
  /** Ends everything at once; says whether there was anything. */
  kill(): Promise<boolean>;
  /** Ends everything, gently if it heeds SIGTERM. */
  stop(): Promise<void>;
  /** Sends SIGTERM and waits for the servers to exit, if `stop` does not. Kills them after `within` ms. */
  shutDown?(within: number): Promise<void>;
  /** Runs a command to its end and gives what it printed. Rejects with a `CommandError` if it fails. */
  run(command: readonly string[], options?: CommandOptions): Promise<string>;
  /** The last lines that a process has printed since its start. */
  lastLines(process: string): string[];
}

export interface CommandOptions {
  readonly user?: string;
  readonly env?: Readonly<Record<string, string>>;
  readonly input?: string;
  /** See `Cluster.run`. */
  readonly makes?: string;
}

/** A command on a node failed: the message says which and how, and what it printed last. */
export class CommandError extends Error {
  override readonly name = 'CommandError';
}
