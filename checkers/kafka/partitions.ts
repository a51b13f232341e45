import type { History } from '../../histories/history.ts';
import { identity } from '../history/identity.ts';
import { malformed } from '../history/malformed.ts';
import { type Operation, operationsOf } from '../history/operations.ts';

/** A message that an operation sent or polled. */
export interface Message {
  readonly op: Operation;
  readonly partition: string;
  readonly value: unknown;
  /** Its offset in the log, or undefined if the response to the send did not include it. */
  readonly offset: number | undefined;
}

/** An operation with the messages that it sent, and one list of messages for each of its polls. */
export interface LogOperation {
  readonly op: Operation;
  readonly sends: readonly Message[];
  readonly polls: readonly (readonly Message[])[];
}

/** The sends and polls of one log. */
export interface Partition {
  readonly name: string;
  /** Sends that may have taken effect, and sends that failed, by value. */
  readonly sends: Map<unknown, Message[]>;
  readonly failed: Map<unknown, Message>;
  /** The first poll of each value by an operation that succeeded. */
  readonly polled: Map<unknown, Message>;
  /** Values that only indeterminate operations polled. */
  readonly perhapsPolled: Set<unknown>;
  /** Acknowledged sends and polls at each offset: one message for each value. */
  readonly log: Map<number, Message[]>;
  /** The poll of the highest offset. */
  highest: Message | undefined;
  /**
   * The offsets that hold a message, ascending, and each offset's index in that list. Gaps between offsets
   * are allowed.
   */
  offsets: readonly number[];
  readonly rank: Map<number, number>;
}

export interface Logs {
  readonly operations: readonly LogOperation[];
  readonly partitions: ReadonlyMap<string, Partition>;
}

/**
 * Parses operations in the format of Jepsen's `kafka` workload.
 *
 * The value of `send`, `poll` and `txn` is a list of micro-operations. `["send", key, value]` completes as `["send",
 * key, [offset, value]]`, and `["poll"]` completes as `["poll", { key: [[offset, value], ...] }]`. The value of
 * `assign` and `subscribe` is a list of keys.
 */
export function readLogs(history: History): Logs {
  const partitions = new Map<string, Partition>();
  const operations: LogOperation[] = [];
  for (const op of operationsOf(history)) {
    if (op.f === 'assign' || op.f === 'subscribe') operations.push({ op, sends: [], polls: [] });
    if (op.f !== 'send' && op.f !== 'poll' && op.f !== 'txn') continue;
    const operation = readOperation(history, op);
    operations.push(operation);
    for (const message of operation.sends) noteSend(partitionOf(partitions, message.partition), message);
    for (const message of operation.polls.flat())
      notePoll(partitionOf(partitions, message.partition), message);
  }
  for (const partition of partitions.values()) rankOffsets(partition);
  return { operations, partitions };
}

function readOperation(history: History, op: Operation): LogOperation {
  const expected = 'a list of ["send", key, value] and ["poll", { key: [[offset, value], ...] }]';
  // An indeterminate operation may still have results in its completion.
  const value = op.outcome === 'fail' ? op.argument : (op.result ?? op.argument);
  if (!Array.isArray(value)) throw malformed(history, op.begin, expected);
  const sends: Message[] = [];
  const polls: Message[][] = [];
  for (const micro of value as unknown[]) {
    if (!Array.isArray(micro)) throw malformed(history, op.event, expected);
    const [kind, keyOrResult, payload] = micro as unknown[];
    if (kind === 'send') sends.push(sentMessage(op, String(keyOrResult), payload));
    else if (kind === 'poll') polls.push(polledMessages(op, keyOrResult));
    else throw malformed(history, op.event, expected);
  }
  return { op, sends, polls };
}

function sentMessage(op: Operation, partition: string, payload: unknown): Message {
  if (op.outcome === 'fail' || !Array.isArray(payload))
    return { op, partition, value: payload, offset: undefined };
  const [offset, value] = payload as unknown[];
  return { op, partition, value, offset: typeof offset === 'number' ? offset : undefined };
}

function polledMessages(op: Operation, response: unknown): Message[] {
  if (typeof response !== 'object' || response === null) return [];
  const out: Message[] = [];
  for (const [partition, messages] of Object.entries(response)) {
    // In a poll without a response, this is the requested start offset rather than a list of messages.
    if (!Array.isArray(messages)) continue;
    for (const [offset, value] of messages as [number, unknown][]) out.push({ op, partition, offset, value });
  }
  return out;
}

function partitionOf(partitions: Map<string, Partition>, name: string): Partition {
  let partition = partitions.get(name);
  if (partition === undefined) {
    partition = {
      name,
      sends: new Map(),
      failed: new Map(),
      polled: new Map(),
      perhapsPolled: new Set(),
      log: new Map(),
      highest: undefined,
      offsets: [],
      rank: new Map(),
    };
    partitions.set(name, partition);
  }
  return partition;
}

function noteSend(partition: Partition, message: Message): void {
  const id = identity(message.value);
  if (message.op.outcome === 'fail') {
    partition.failed.set(id, message);
    return;
  }
  const sameValue = partition.sends.get(id);
  if (sameValue === undefined) partition.sends.set(id, [message]);
  else sameValue.push(message);
  if (message.op.outcome === 'ok') noteOffset(partition, message);
}

function notePoll(partition: Partition, message: Message): void {
  const id = identity(message.value);
  if (message.op.outcome !== 'ok') {
    partition.perhapsPolled.add(id);
    return;
  }
  if (!partition.polled.has(id)) partition.polled.set(id, message);
  if (message.offset! > (partition.highest?.offset ?? -1)) partition.highest = message;
  noteOffset(partition, message);
}

function noteOffset({ log }: Partition, message: Message): void {
  if (message.offset === undefined) return;
  const atOffset = log.get(message.offset);
  if (atOffset === undefined) log.set(message.offset, [message]);
  else if (atOffset.every((other) => identity(other.value) !== identity(message.value)))
    atOffset.push(message);
}

function rankOffsets(partition: Partition): void {
  partition.offsets = [...partition.log.keys()].sort((a, b) => a - b);
  partition.offsets.forEach((offset, i) => {
    partition.rank.set(offset, i);
  });
}
