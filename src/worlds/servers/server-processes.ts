import type { ServerProcess } from '../../core/world/process-deployment.ts';
import type { StopSignal } from '../../core/world/stop-rules.ts';

/** The processes of one node, in any world. They are started together, and faults hit them together. */
export interface ServerProcesses {
  /** Passes on the output since the last call. Absent if the world reports output as it is written. */
  readOutput?(listener: (process: string, text: string) => void): void;
  /** Whether all started processes are still running. */
  readonly alive: boolean;
  readonly paused: boolean;
  /** Lists the system calls and features that Momus has refused on the node so far, except for routine probes. */
  readonly refused?: string;
  start(processes: readonly ServerProcess[]): void;
  /** Kills all processes. Returns whether the servers were running. */
  kill(): Promise<boolean>;
  /** Stops all processes, gracefully where the world supports SIGTERM. */
  stop(): Promise<void>;
  /** Sends a signal to the servers, whose exits are expected from then on. Absent in worlds without graceful restarts. */
  terminate?(signal: StopSignal): Promise<void>;
  /** Whether a server is still running after `terminate`. */
  readonly isStopping?: boolean;
  /** Runs a command to completion and returns its output. Rejects with a `CommandError` if it fails. */
  run(command: readonly string[], options?: CommandOptions): Promise<string>;
  /** Returns the last lines that a process has printed since its start. */
  lastLines(process: string): string[];
}

export interface CommandOptions {
  readonly user?: string;
  readonly env?: Readonly<Record<string, string>>;
  readonly input?: string;
  /** See `Cluster.run`. */
  readonly makes?: string;
  /** See `ServerProcess.installedIn`. */
  readonly installedIn?: string;
}

/** Names a node in a failure's message. A server that survives a refused call may still fail the request that needed it. */
export function withRefusals(node: string, { refused }: ServerProcesses): string {
  return refused ? `${node} (where Momus had refused ${refused})` : node;
}

/** A failed command on a node. The message gives the command, how it failed, and its last output. */
export class CommandError extends Error {
  override readonly name = 'CommandError';
}
