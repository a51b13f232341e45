import type { NodeId } from '../faults/fault.ts';
import type { Client } from './client.ts';
import type { Nanos } from './nanos.ts';
import type { NodeSite, ProcessDeployment } from './process-deployment.ts';
import type { RandomStream } from './random.ts';

/** Content of a message: its type, and the fields of that type. */
export interface MessageBody {
  readonly type: string;
  readonly [field: string]: unknown;
}

/**
 * Programs in any language that read messages from stdin and write them to stdout, each a line of JSON (Maelstrom's protocol):
 * the world carries what they send each other. Every function may be called again after a crash.
 */
export interface MessageDeployment
  extends Pick<ProcessDeployment, 'requires' | 'npm' | 'nodes' | 'defaults' | 'startsWithin' | 'processes'> {
  /** Requests that a node gets at each start, one after another: it serves clients once all are answered. */
  greetings(node: NodeSite, nodes: readonly NodeSite[]): readonly MessageBody[];
  /** How long a message between nodes is under way while nothing is wrong. */
  readonly delay: MessageDelay;
  /** Whether all messages are kept, as `messages.jsonl` in the folder of the run. */
  readonly journal: boolean;
  /** Services in the network that nodes can ask, by name. */
  services(random: RandomStream): Readonly<Record<string, MessageService>>;
  newClient(context: MessageClientContext): Client;
}

/** `uniform`: from 0 to twice the mean. Where it is not always the same, messages overtake each other. */
export interface MessageDelay {
  readonly mean: Nanos;
  readonly distribution: 'constant' | 'uniform' | 'exponential';
}

/** Answers a request at once. */
export type MessageService = (from: NodeId, request: MessageBody) => MessageBody;

/** Everything that a client can see or do. */
export interface MessageClientContext {
  /**
   * Sends a request and waits for its answer, which may never come; the time-out is the controller's affair. Rejects with a
   * `ConnectionError` when the node's process is dead or dies meanwhile.
   */
  request(node: NodeId, body: MessageBody): Promise<MessageBody>;
  /** Ends the run because the answer of a node breaks a rule of the protocol, so that its meaning is unknown. */
  refuse(node: NodeId, request: MessageBody, answer: MessageBody, rule: string): never;
}

/** Error of a program that printed no valid message: the text has the node, the message and the rule that it breaks. */
export class ProtocolError extends Error {
  override readonly name = 'ProtocolError';
}
