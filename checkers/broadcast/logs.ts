import type { History } from '../../histories/history.ts';
import type { Nanos } from '../../histories/op.ts';
import { formatTime, formatValue, list } from '../history/describe.ts';
import { nodeOfOperation } from '../history/final-reads.ts';
import { identity } from '../history/identity.ts';
import { supersededLogs } from '../history/log-consistency.ts';
import { MalformedOp, malformed } from '../history/malformed.ts';
import { type LastLog, lastLogs } from '../history/node-logs.ts';
import type { Operation } from '../history/operations.ts';

/** A message that a client asked to broadcast, or that appears in a node's log. */
export interface Message {
  readonly value: unknown;
  /** The client's request, if any. */
  request: Operation | undefined;
  /** A request that definitely failed. */
  failed: Operation | undefined;
}

/** A broadcast in a node's log. */
export interface Sent {
  readonly message: Message;
  /** The node's previous broadcast. */
  readonly previous: Message | undefined;
  /** Messages that the node delivered between the two broadcasts. */
  readonly delivered: readonly Message[];
}

/** One node's broadcasts and deliveries, according to its last log. */
export interface NodeLog extends LastLog {
  readonly sent: readonly Sent[];
  /** Index of each message's first delivery, in delivery order. */
  readonly deliveredAt: ReadonlyMap<Message, number>;
  /** Messages that were delivered more than once, with their number of deliveries. */
  readonly repeated: ReadonlyMap<Message, number>;
  /** Messages that the node delivered before it broadcast them itself. */
  readonly premature: readonly Message[];
}

/** The broadcast requests and logs of one group of nodes. */
export interface Run {
  readonly history: History;
  /** Every broadcast that may have had an effect, in order of invocation. */
  readonly requests: readonly Operation[];
  readonly messageOf: (value: unknown) => Message;
  /** The last log of each node. */
  readonly logs: readonly NodeLog[];
  /** Earlier logs that are not a prefix of their node's last log, each paired with that last log. */
  readonly superseded: readonly (readonly [Operation, LastLog])[];
  /**
   * Earlier logs that must be checked separately, because they were superseded or contain a message that was requested
   * after they were read.
   */
  readonly earlier: readonly NodeLog[];
  /** Nodes that received requests but returned no final log. */
  readonly silent: readonly string[];
}

/**
 * Parses the operations of one group of nodes. Throws `MalformedOp` for an invalid log or a repeated
 * broadcast.
 */
export function readRun(history: History, ops: readonly Operation[], within: Nanos): Run {
  const messages = new Map<unknown, Message>();
  const messageOf = (value: unknown): Message => {
    const id = identity(value);
    let message = messages.get(id);
    if (message === undefined) messages.set(id, (message = { value, request: undefined, failed: undefined }));
    return message;
  };
  for (const op of ops) if (op.f === 'broadcast') noteRequest(messageOf(op.argument), op);
  const requests = ops.filter((op) => op.f === 'broadcast' && op.outcome !== 'fail');
  const logs = lastLogs(history, ops, within).map((log) => readLog(history, log, messageOf));
  const nodesWithFinalLog = new Set(logs.filter(({ final }) => final).map(({ node }) => node));
  const silent = [...new Set(ops.map(nodeOfOperation))].filter((node) => !nodesWithFinalLog.has(node)).sort();
  const superseded = supersededLogs(ops, logs);
  const hasFutureMessage = (read: Operation) =>
    Array.isArray(read.result) &&
    read.result.some((entry) => (messageOf(entry?.[1]).request?.begin ?? 0) > read.end);
  const earlierReads = ops.filter(
    (op) => op.f === 'log' && op.outcome === 'ok' && !logs.some(({ read }) => read === op),
  );
  const earlier = [
    ...new Set([...superseded.map(([read]) => read), ...earlierReads.filter(hasFutureMessage)]),
  ].map((read) =>
    readLog(history, { node: nodeOfOperation(read), read, final: false, early: false }, messageOf),
  );
  return { history, requests, messageOf, logs, superseded, earlier, silent };
}

function noteRequest(message: Message, op: Operation): void {
  if (op.outcome === 'fail') message.failed = op;
  else if (message.request === undefined) message.request = op;
  else
    throw new MalformedOp(
      `events ${message.request.begin} and ${op.begin} (broadcast): both broadcast ${formatValue(op.argument)}; ` +
        'each message must be broadcast once, or its deliveries cannot be told apart',
    );
}

function readLog(history: History, log: LastLog, messageOf: (value: unknown) => Message): NodeLog {
  const { read } = log;
  const sent: Sent[] = [];
  const deliveredAt = new Map<Message, number>();
  const repeated = new Map<Message, number>();
  const premature: Message[] = [];
  let previous: Message | undefined;
  let delivered: Message[] = [];
  if (!Array.isArray(read.result)) throw malformedLog(history, read);
  for (const event of read.result as readonly unknown[]) {
    const [kind, value] = Array.isArray(event) ? event : [];
    if (kind !== 'broadcast' && kind !== 'deliver') throw malformedLog(history, read);
    const message = messageOf(value);
    if (kind === 'broadcast') {
      if (deliveredAt.has(message)) premature.push(message);
      sent.push({ message, previous, delivered });
      previous = message;
      delivered = [];
    } else if (deliveredAt.has(message)) {
      repeated.set(message, (repeated.get(message) ?? 1) + 1);
    } else {
      deliveredAt.set(message, deliveredAt.size);
      delivered.push(message);
    }
  }
  return { ...log, sent, deliveredAt, repeated, premature };
}

function malformedLog(history: History, read: Operation): MalformedOp {
  return malformed(history, read.event, 'an array of ["broadcast", message] and ["deliver", message]');
}

/** Formats a reference to logs: `see n1's log at 25 s and n2's log at 25.1 s`. */
export function seeLogs(history: History, ...logs: readonly NodeLog[]): string {
  const named = logs.map(({ node, read }) => `${node}'s log at ${formatTime(history.time[read.event]!)}`);
  return `see ${list([...new Set(named)])}`;
}
