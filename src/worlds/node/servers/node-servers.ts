import type { Stacks } from '../../../../histories/stuck-events.ts';
import type { NodeId } from '../../../core/faults/fault.ts';
import type { FailedCalls } from '../../../core/ledger/disk-fault-log.ts';
import type { NodeLocation, ServerProcess } from '../../../core/world/process-deployment.ts';
import type { RandomStream } from '../../../core/world/random.ts';
import type { Launch } from '../../servers/client-programs/launch.ts';
import type { CommandOptions } from '../../servers/server-processes.ts';
import type { ChildCrash } from '../../servers/unexpected-exit.ts';
import type { Simulation } from '../../sim/simulation.ts';
import type { NetworkStack } from '../../sim/sockets/network-stack.ts';
import type { OutputStream } from '../bindings/owner.ts';
import type { EndedCommand, EndedServer } from './control-process/protocol.ts';

/** The server processes of one node, simulated or traced. */
export interface NodeServers {
  /** Whether all started servers are still running. */
  readonly alive: boolean;
  readonly paused: boolean;
  /** Whether the node has crashed permanently (crash-stop). */
  readonly gone: boolean;
  /** Writes a file and syncs it. */
  write(path: string, content: string): void;
  start(processes: readonly ServerProcess[]): void;
  /** Ends a power loss without starting the servers. */
  powerOn(): void;
  /** Runs a command to completion, alongside the servers. */
  perform(command: readonly string[], options: CommandOptions, done: (ended: EndedCommand) => void): void;
  /** Sends a signal to the servers, whose exits are then reported with `wasAsked`. */
  terminate(signal: number): void;
  /** Whether a server is still running after `terminate`. */
  readonly isStopping: boolean;
  /** Kills all processes immediately. Returns false if the servers were not running. */
  kill(): boolean;
  /** Returns a server's output since its last start. */
  printed(name: string): string;
  /** Absent if system calls are not visible. */
  readonly failedCalls?: FailedCalls;
  /** As in `ServerProcesses`. */
  readonly refused?: ReadonlySet<string>;
  /** As in `ServerHealth`. Both are absent if threads are not visible. */
  isFrozen?(): boolean;
  sample?(least?: number): () => Stacks;
  /** Reports the crashes that it has held back. */
  flush?(): void;
  /** Copies a file or a directory to the real disk. Does nothing if it is missing. */
  copyOut(path: string, to: string): void;
  /** Releases the node's resources when the run is over. */
  close(): void;
}

export interface NodeServersOptions {
  readonly sim: Simulation;
  readonly location: NodeLocation;
  readonly network: NetworkStack;
  readonly random: RandomStream;
  /** Start date of the run, in ms since the epoch. */
  readonly date: number;
  /** The real directory for the servers' logs, or null to discard them. */
  readonly logs: string | null;
  readonly listener: NodeListener;
  /** Restarts the servers after a fault. */
  readonly restart: () => void;
}

/** Callbacks for the programs of a node. */
export interface NodeListener {
  onStart(node: NodeId): void;
  /** `server` names the process. It is undefined for a command. */
  onOutput(
    node: NodeId,
    stream: OutputStream,
    text: string,
    server: string | undefined,
    exact?: string,
  ): void;
  /** Called when a server exits, unless it was killed. */
  onExit(node: NodeId, end: EndedServer): void;
  onChildCrash(node: NodeId, crash: ChildCrash): void;
  /** Called when a fault has killed a program. */
  onKilled(node: NodeId): void;
}

/** Runs client programs on the clients' host. */
export interface ClientMachine {
  readonly launch: Launch;
  close(): void;
}

export interface ClientMachineOptions
  extends Pick<NodeServersOptions, 'sim' | 'network' | 'random' | 'date' | 'logs'> {
  /** The real path of the programs' working directory. */
  readonly directory: string;
}
