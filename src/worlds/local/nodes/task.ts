import type { NodeId } from '../../../core/faults/fault.ts';
import type { LiePolicy } from '../../../core/faults/lie.ts';
import type { AnyParameterValues } from '../../../core/world/parameters.ts';

/** The transport for messages between actors; see `peers.ts`. */
export type Transport = 'tcp' | 'udp';

/** The configuration of one node's process, passed as JSON at startup. */
export interface NodeTask {
  /** The name of a built-in system, or the absolute path of a module. */
  readonly system: string;
  readonly workload: string;
  readonly bugs: readonly string[];
  readonly parameters: AnyParameterValues;
  readonly node: NodeId;
  readonly nodes: readonly NodeAddress[];
  /** Directory for the actor's files. */
  readonly data: string;
  /** Directory for files that disk faults do not affect. */
  readonly home: string;
  readonly seed: string;
  /** The origin of wall clocks, as a Unix time in seconds. */
  readonly epoch: number;
  readonly transport: Transport;
  /** How to read the wall clock: precisely through libc, or through Node. */
  readonly clock: 'libc' | 'node';
  /** How the node lies to its peers; null if it is honest. */
  readonly lies: LiePolicy | null;
  /** Whether the actor waits for `begin` on its first start, so that all nodes of a new cluster start together. */
  readonly waits: boolean;
}

export interface NodeAddress {
  readonly id: NodeId;
  readonly address: string;
}

/** The ports for peers and for clients and the controller. Each node has its own address, so all use the same ports. */
export const PEER_PORT = 7_001;
export const CLIENT_PORT = 7_002;

/** A request from a client or the controller to a node's process. The response is an `NodeResponse` with the same ID. */
export type NodeRequest = { readonly id: number } & (
  | { readonly ask: 'request'; readonly client: NodeId; readonly query: unknown }
  /** Checks that the node is listening. */
  | { readonly ask: 'ready' }
  /** Starts the actor; see `NodeTask.waits`. */
  | { readonly ask: 'begin' }
  | { readonly ask: 'leads' }
  | { readonly ask: 'lie'; readonly policy: LiePolicy | null }
  /** Notifies the actor whether `node` should be a member. */
  | { readonly ask: 'member'; readonly node: NodeId; readonly isWanted: boolean }
  /** Reads the wall clock, in ns since the epoch. */
  | { readonly ask: 'clock' }
);

/** A response, or an unsolicited trace event from the actor. */
export type NodeResponse = { readonly id: number; readonly answer: unknown } | { readonly trace: unknown };
