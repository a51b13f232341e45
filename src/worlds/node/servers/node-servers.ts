import type { NodeId } from '../../../core/faults/fault.ts';
import type { NodeSite, ServerProcess } from '../../../core/world/process-deployment.ts';
import type { RandomStream } from '../../../core/world/random.ts';
import type { CommandOptions } from '../../servers/server-processes.ts';
import type { Simulation } from '../../sim/simulation.ts';
import type { NetworkStack } from '../../sim/sockets/network-stack.ts';
import type { OutputStream } from '../bindings/owner.ts';
import type { EndedCommand, EndedServer } from './control-process/protocol.ts';

/** The server processes of one node, simulated or traced. */
export interface NodeServers {
  /** Whether all servers that were started still run. */
  readonly alive: boolean;
  readonly paused: boolean;
  /** Crash-stop: nothing is started on it again. */
  readonly gone: boolean;
  /** Writes a file and syncs it. */
  write(path: string, content: string): void;
  start(processes: readonly ServerProcess[]): void;
  /** Runs a command to its end, beside the servers. */
  perform(command: readonly string[], options: CommandOptions, done: (ended: EndedCommand) => void): void;
  /** Sends SIGTERM to the servers, whose exits are then not reported. Absent where there are no signals. */
  terminate?(): void;
  /** Whether a server that got SIGTERM still runs. */
  readonly isStopping?: boolean;
  /** Ends all processes at once. False if the servers didn't run. */
  kill(): boolean;
  /** Output of a server since its last start. */
  printed(name: string): string;
  /** Releases its resources when the run is over. */
  close(): void;
}

export interface NodeServersOptions {
  readonly sim: Simulation;
  readonly site: NodeSite;
  readonly network: NetworkStack;
  readonly random: RandomStream;
  /** Date at which the run begins, ms since 1970. */
  readonly date: number;
  /** Folder of the real disk for the logs of its servers; null: they are not kept. */
  readonly logs: string | null;
  readonly listener: NodeListener;
  /** Starts its servers again after a fault. */
  readonly restart: () => void;
}

/** Callbacks for the programs of a node. */
export interface NodeListener {
  onStart(node: NodeId): void;
  onOutput(node: NodeId, stream: OutputStream, text: string): void;
  /** A server has ended by itself. */
  onExit(node: NodeId, end: EndedServer): void;
  /** A fault has ended a program. */
  onKilled(node: NodeId): void;
}
