import type { History } from '../../histories/history.ts';
import { firstIndex } from '../../src/core/binary-search.ts';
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
  /** The offsets at which its polls were asked to begin, by log. */
  readonly starts: ReadonlyMap<string, number>;
  /** The `subscribe` with which its process joined the consumer group, if the process may still be a member. */
  readonly membership: Operation | undefined;
}

/** The sends and polls of one log. */
export interface Partition {
  readonly name: string;
  /** Sends that may have taken effect, and sends that failed, by value. */
  readonly sends: Map<unknown, Message[]>;
  readonly failed: Map<unknown, Message>;
  /** The first poll of each value by an operation that succeeded. */
  readonly polled: Map<unknown, Message>;
  /** The last such poll of each value. */
  readonly lastPolled: Map<unknown, Message>;
  /** Acknowledged sends and polls at each offset: one message for each value. */
  readonly log: Map<number, Message[]>;
  /** The parts of the log that consumers have read, ascending and disjoint. Only a poll that names its offset leaves a part out. */
  ranges: PolledRange[];
  /**
   * The offsets that hold a message, ascending, and each offset's index in that list. Gaps between offsets
   * are allowed.
   */
  offsets: readonly number[];
  readonly rank: Map<number, number>;
}

/** Consumers have read a log from the offset `from` up to the poll `last`. */
export interface PolledRange {
  readonly from: number;
  last: Message;
}

export interface Logs {
  readonly operations: readonly LogOperation[];
  readonly partitions: ReadonlyMap<string, Partition>;
}

const WITH_STEPS = ['send', 'poll', 'txn', 'abort'];
const WITHOUT_STEPS = ['assign', 'subscribe', 'commit'];

/**
 * Parses operations in the format of Jepsen's `kafka` workload.
 *
 * The value of `send`, `poll` and `txn` is a list of micro-operations. `["send", key, value]` completes as `["send",
 * key, [offset, value]]`, and `["poll"]` completes as `["poll", { key: [[offset, value], ...] }]`. The value of
 * `assign` and `subscribe` is a list of keys. `abort` is like `txn`, but its sends always fail.
 *
 * With `consumerGroup`, a member's poll does not extend the `ranges`, because an operation without a result may have
 * consumed the messages before it.
 */
export function readLogs(history: History, consumerGroup: boolean): Logs {
  const partitions = new Map<string, Partition>();
  const operations: LogOperation[] = [];
  const memberships = new Map<Operation['process'], Operation>();
  /** The offset that each process last named, by log. */
  const seeks = new Map<Operation['process'], Map<string, number>>();
  for (const op of operationsOf(history)) {
    if (op.f === 'assign' || op.f === 'subscribe') seeks.delete(op.process);
    // Even an indeterminate `subscribe` may have taken effect.
    if (op.f === 'subscribe' && op.outcome !== 'fail' && !memberships.has(op.process))
      memberships.set(op.process, op);
    if (op.f === 'assign' && op.outcome === 'ok') memberships.delete(op.process);
    const membership = memberships.get(op.process);
    if (WITHOUT_STEPS.includes(op.f))
      operations.push({ op, sends: [], polls: [], starts: new Map(), membership });
    if (!WITH_STEPS.includes(op.f)) continue;
    const operation = { ...readSteps(history, op), op, membership };
    operations.push(operation);
    for (const message of operation.sends) noteSend(partitionOf(partitions, message.partition), message);
    if (op.outcome !== 'ok') continue;
    const starts = seeks.getOrInsert(op.process, new Map());
    for (const [log, offset] of operation.starts) starts.set(log, offset);
    for (const message of operation.polls.flat()) {
      const partition = partitionOf(partitions, message.partition);
      notePoll(partition, message);
      if (!consumerGroup || !membership)
        partition.ranges.push({
          from: Math.min(starts.get(partition.name) ?? 0, message.offset!),
          last: message,
        });
    }
  }
  for (const partition of partitions.values()) {
    rankOffsets(partition);
    mergeRanges(partition);
  }
  return { operations, partitions };
}

function readSteps(history: History, op: Operation): Omit<LogOperation, 'op' | 'membership'> {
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
    else if (kind !== 'pause') throw malformed(history, op.event, expected);
  }
  return { sends, polls, starts: startsOf(op.argument) };
}

function startsOf(steps: unknown): Map<string, number> {
  const poll = Array.isArray(steps) ? steps.find((step) => step?.[0] === 'poll') : undefined;
  const entries = Object.entries(poll?.[1] ?? {});
  return new Map(entries.filter((entry): entry is [string, number] => typeof entry[1] === 'number'));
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
      lastPolled: new Map(),
      log: new Map(),
      ranges: [],
      offsets: [],
      rank: new Map(),
    };
    partitions.set(name, partition);
  }
  return partition;
}

function noteSend(partition: Partition, message: Message): void {
  const id = identity(message.value);
  if (message.op.outcome === 'fail' || message.op.f === 'abort') {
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
  if (!partition.polled.has(id)) partition.polled.set(id, message);
  partition.lastPolled.set(id, message);
  noteOffset(partition, message);
}

function mergeRanges(partition: Partition): void {
  const merged: PolledRange[] = [];
  for (const range of partition.ranges.sort((a, b) => a.from - b.from)) {
    const previous = merged.at(-1);
    if (previous === undefined || range.from > previous.last.offset! + 1) merged.push(range);
    else if (range.last.offset! > previous.last.offset!) previous.last = range.last;
  }
  partition.ranges = merged;
}

/** The poll that shows that consumers have read the log from `offset` on, if there is one. */
export function pollBeyond({ ranges }: Partition, offset: number): Message | undefined {
  const range = ranges[firstIndex(0, ranges.length, (i) => offset < ranges[i]!.last.offset!)];
  return range !== undefined && range.from <= offset ? range.last : undefined;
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
