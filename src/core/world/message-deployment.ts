import type { NodeId } from '../faults/fault.ts';
import type { Client } from './client.ts';
import type { Nanos } from './nanos.ts';
import type { NodeLocation, ProcessDeployment } from './process-deployment.ts';
import type { RandomStream } from './random.ts';
import type { WorldKind } from './world.ts';

/** Content of a message: its type, and the fields of that type. */
export interface MessageBody {
  readonly type: string;
  readonly [field: string]: unknown;
}

/**
 * A deployment of programs in any language that exchange JSON lines over stdin and stdout (Maelstrom's protocol). The world
 * routes their messages. Every function may be called again after a crash.
 */
export interface MessageDeployment
  extends Pick<ProcessDeployment, 'requires' | 'npm' | 'nodes' | 'defaults' | 'startsWithin' | 'processes'> {
  /** The requests that a node receives in sequence at each start. It serves clients once it has responded to all of them. */
  greetings(node: NodeLocation, nodes: readonly NodeLocation[]): readonly MessageBody[];
  /** The latency of messages between nodes in the absence of faults. */
  readonly delay: MessageDelay;
  /** Whether all messages are saved to `messages.jsonl` in the run's directory. */
  readonly journal: boolean;
  /** The network services that nodes can call, by name. */
  services(random: RandomStream): Readonly<Record<string, MessageService>>;
  newClient(context: MessageClientContext): Client;
}

/** A latency distribution. `uniform` ranges from 0 to twice the mean. Unless it is `constant`, messages can overtake each other. */
export interface MessageDelay {
  readonly mean: Nanos;
  readonly distribution: 'constant' | 'uniform' | 'exponential';
}

/** A service that responds to a request immediately. */
export type MessageService = (from: NodeId, request: MessageBody) => MessageBody;

/** A client's interface to the world. */
export interface MessageClientContext {
  /**
   * Sends a request and waits for the response, which may never come; the controller handles timeouts. Rejects with a
   * `ConnectionError` if the node's process is dead or dies meanwhile.
   */
  request(node: NodeId, body: MessageBody): Promise<MessageBody>;
  /** Ends the run because a node's response violates the protocol and cannot be interpreted. */
  refuse(node: NodeId, request: MessageBody, answer: MessageBody, rule: string): never;
}

/** Thrown when a program prints an invalid message. The text names the node, the message and the violated rule. */
export class ProtocolError extends Error {
  override readonly name = 'ProtocolError';
}

/** The worlds of a `MessageDeployment`, with the default first. A container cannot run a program that was built for another platform. */
export const MESSAGE_WORLDS: readonly [WorldKind, WorldKind] =
  process.platform === 'linux' ? ['virtual', 'stdio'] : ['stdio', 'virtual'];
