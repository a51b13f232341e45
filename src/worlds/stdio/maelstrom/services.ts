import { isDeepStrictEqual } from 'node:util';
import type { NodeId } from '../../../core/faults/fault.ts';
import type { MessageBody, MessageService } from '../../../core/world/message-deployment.ts';
import type { RandomStream } from '../../../core/world/random.ts';
import { KEY_DOES_NOT_EXIST, PRECONDITION_FAILED } from './errors.ts';

/** Services that Maelstrom offers to nodes (doc/services.md), by name. */
export function services(random: RandomStream): Readonly<Record<string, MessageService>> {
  return {
    'lin-kv': linearizable(),
    'seq-kv': sequential(random.fork('seq-kv')),
    'lww-kv': lastWriteWins(random.fork('lww-kv')),
    'lin-tso': timestamps(),
  };
}

/** The effect of a request on a key-value store: its response, and the value that it writes, if any. */
interface Effect {
  readonly response: MessageBody;
  readonly write?: { readonly value: unknown };
}

/** Evaluates a `read`, `write` or `cas` against a key's current entry, which is undefined if the key does not exist. */
function effectOn(current: { readonly value: unknown } | undefined, request: MessageBody): Effect {
  const { type, key, value, from, to } = request;
  if (key === undefined) return { response: error(12, `${type} needs a key`) };
  switch (type) {
    case 'read':
      return { response: current === undefined ? MISSING : { type: 'read_ok', value: current.value } };
    case 'write':
      return { response: { type: 'write_ok' }, write: { value } };
    case 'cas':
      if (current === undefined && request.create_if_not_exists !== true) return { response: MISSING };
      if (current !== undefined && !isDeepStrictEqual(current.value, from)) {
        const text = `current value ${JSON.stringify(current.value)} is not ${JSON.stringify(from)}`;
        return { response: error(PRECONDITION_FAILED, text) };
      }
      return { response: { type: 'cas_ok' }, write: { value: to } };
    default:
      return { response: error(10, `there is no ${type} here; there are read, write and cas`) };
  }
}

function error(code: number, text: string): MessageBody {
  return { type: 'error', code, text };
}

const MISSING = error(KEY_DOES_NOT_EXIST, 'key does not exist');

/** Serializes a request's key, which may be any JSON value, for use in a `Map`. */
function serializeKey({ key }: MessageBody): string {
  return JSON.stringify(key) ?? '';
}

/** `lin-kv`: each request takes effect atomically. */
function linearizable(): MessageService {
  const values = new Map<string, { readonly value: unknown }>();
  return (_, request) => {
    const name = serializeKey(request);
    const { response, write } = effectOn(values.get(name), request);
    if (write !== undefined) values.set(name, write);
    return response;
  };
}

/** The maximum staleness of a sequentially consistent read, in writes. */
const MAX_STALENESS = 32;

/**
 * `seq-kv`: all nodes see the writes in one order. A read may be stale, but never older than what the same node has already seen. A write
 * brings its node up to date.
 */
function sequential(random: RandomStream): MessageService {
  const versions = new Map<string, { readonly at: number; readonly value: unknown }[]>();
  const lastSeenVersion = new Map<NodeId, number>();
  let lastVersion = 0;
  return (from, request) => {
    const name = serializeKey(request);
    const history = versions.get(name) ?? [];
    const snapshot = random.between(
      Math.max(lastSeenVersion.get(from) ?? 0, lastVersion - MAX_STALENESS),
      lastVersion,
    );
    // Evaluate the request against a random snapshot first. If it would write, evaluate it again on the latest version.
    const staleEffect = effectOn(
      history.findLast((version) => version.at <= snapshot),
      request,
    );
    if (staleEffect.write === undefined) {
      lastSeenVersion.set(from, snapshot);
      return staleEffect.response;
    }
    const { response, write } = effectOn(history.at(-1), request);
    if (write !== undefined) {
      lastVersion++;
      const oldestNeeded = history.findLastIndex((version) => version.at <= lastVersion - MAX_STALENESS);
      versions.set(name, [
        ...history.slice(Math.max(oldestNeeded, 0)),
        { at: lastVersion, value: write.value },
      ]);
    }
    lastSeenVersion.set(from, lastVersion);
    return response;
  };
}

/** The number of replicas of `lww-kv`. */
const REPLICAS = 2;

interface Replica {
  clock: number;
  readonly values: Map<string, { readonly time: number; readonly value: unknown }>;
}

/** `lww-kv`: replicas that gossip at random. Of two writes to a key, the write with the later Lamport timestamp wins. */
function lastWriteWins(random: RandomStream): MessageService {
  const replicas = Array.from({ length: REPLICAS }, (): Replica => ({ clock: 0, values: new Map() }));
  return (_, request) => {
    merge(random.pick(replicas), random.pick(replicas));
    const replica = random.pick(replicas);
    const name = serializeKey(request);
    const { response, write } = effectOn(replica.values.get(name), request);
    if (write !== undefined) replica.values.set(name, { time: replica.clock++, value: write.value });
    return response;
  };
}

function merge(from: Replica, into: Replica): void {
  into.clock = Math.max(into.clock, from.clock);
  for (const [name, incoming] of from.values)
    if (incoming.time > (into.values.get(name)?.time ?? -1)) into.values.set(name, incoming);
}

/** `lin-tso`: strictly increasing timestamps, starting at 0. */
function timestamps(): MessageService {
  let next = 0;
  return (_, { type }) =>
    type === 'ts' ? { type: 'ts_ok', ts: next++ } : error(10, `there is no ${type} here; there is ts`);
}
