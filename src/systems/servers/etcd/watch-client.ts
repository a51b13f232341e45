import { setTimeout as sleep } from 'node:timers/promises';
import type { GrpcConnection, GrpcStream } from '../shared/grpc.ts';
import type { Fields, Message } from '../shared/protobuf.ts';
import type { Attempt } from '../shared/server-client.ts';
import type {
  BatchRequest,
  BatchResult,
  Completion,
  Invocation,
  KnownError,
  PollRequest,
  ScanRequest,
  ScanResult,
  ServerClientContext,
  WatchEvent,
  WatchMessage,
  WatchRequest,
} from '../toolkit.ts';
import { EtcdGrpcClient, PUT, RANGE, revisionIn, withPrefix } from './grpc-client.ts';

const PREFIX = 'watch/';

/** Bytes that a slow watcher reads at each poll. */
const SLOW_READ = 8_192;

const COMPARE_MOD_REVISION = 2;

const ERRORS: readonly KnownError[] = [
  { match: 'has been compacted', name: 'compacted', definite: true },
  { match: 'is a future revision', name: 'future-revision', definite: true },
];

/** The open stream of a client. */
interface Watching {
  readonly id: number;
  readonly stream: GrpcStream;
  slow: boolean;
  /** etcd's ids of the watches, in the order of the request. */
  readonly watches: number[];
  /** Responses that came before all watches were created. */
  readonly early: Message[];
}

/** Serves the `watch` workload. */
export class WatchClient extends EtcdGrpcClient {
  private watching: Watching | undefined;
  private readonly autoCompacts: boolean;

  constructor(context: ServerClientContext, autoCompacts: boolean) {
    super(context, ERRORS);
    this.autoCompacts = autoCompacts;
  }

  protected async performOn(
    connection: GrpcConnection,
    { f, key, value }: Invocation,
    attempt: Attempt,
  ): Promise<Completion> {
    const name = `${PREFIX}${key}`;
    attempt.changes = ['put', 'delete', 'batch', 'compact'].includes(f);
    switch (f) {
      case 'put': {
        const { value: written, padding = 0 } = value as {
          readonly value: unknown;
          readonly padding?: number;
        };
        const response = await connection.call(PUT, {
          1: name,
          2: JSON.stringify(written) + ' '.repeat(padding),
        });
        return { type: 'ok', value: { revision: revisionIn(response) } };
      }
      case 'delete': {
        const response = await connection.call('etcdserverpb.KV/DeleteRange', { 1: name });
        return { type: 'ok', value: { revision: revisionIn(response), deleted: response.integer(2) > 0 } };
      }
      case 'batch':
        return { type: 'ok', value: await batch(connection, value as BatchRequest) };
      case 'scan':
        return { type: 'ok', value: await scan(connection, value as ScanRequest) };
      case 'compact':
        await connection.call('etcdserverpb.KV/Compact', { 1: value as number });
        return { type: 'ok' };
      case 'get': {
        const response = await connection.call(RANGE, { 1: name, 4: (value as number | null) ?? undefined });
        const pair = response.message(2);
        const metadata = !this.context.legacyOperations && {
          modified: pair.integer(3),
          version: pair.integer(4),
        };
        return { type: 'ok', value: { revision: revisionIn(response), value: valueIn(pair), ...metadata } };
      }
      case 'watch':
        return this.watch(connection, value as WatchRequest);
      case 'poll':
        return this.poll(value as PollRequest);
      default:
        throw new Error(`etcd does not serve ${f}`);
    }
  }

  private async watch(connection: GrpcConnection, request: WatchRequest): Promise<Completion> {
    this.watching?.stream.cancel();
    this.watching = undefined;
    const stream = connection.stream('etcdserverpb.Watch/Watch');
    const watching: Watching = {
      id: request.stream,
      stream,
      slow: request.slow === true,
      watches: [],
      early: [],
    };
    for (const { from, key } of request.watches)
      stream.send({
        1: {
          ...(key === null ? withPrefix(PREFIX) : { 1: PREFIX + key }),
          3: from ?? undefined,
          6: request.previous ? 1 : undefined,
        },
      });
    const created: number[] = [];
    while (created.length < request.watches.length) {
      const response = await stream.next();
      if (response.integer(3) === 0) watching.early.push(response);
      else if (response.integer(4) === 1) throw new Error(`the watch was rejected: ${response.text(6)}`);
      else {
        watching.watches.push(response.integer(2));
        created.push(revisionIn(response));
      }
    }
    if (watching.slow) stream.pause();
    this.watching = watching;
    const store = { consecutive: true, ...(this.autoCompacts && { autoCompaction: true }) };
    return { type: 'ok', value: { created, ...(!this.context.legacyOperations && store) } };
  }

  private async poll({ stream: id, wait, progress, drain }: PollRequest): Promise<Completion> {
    const { watching } = this;
    if (watching?.id !== id) return { type: 'fail', error: 'no-stream' };
    const { stream, watches, early } = watching;
    if (drain) {
      watching.slow = false;
      stream.resume();
    }
    if (progress) stream.send({ 3: {} });
    await sleep(wait / 1e6);
    if (watching.slow) stream.read(SLOW_READ);
    const eventIn = this.context.legacyOperations ? changeIn : detailedEventIn;
    const messages = [...early.splice(0), ...stream.take()].flatMap((one) =>
      messagesIn(one, watches, eventIn),
    );
    return { type: 'ok', value: { messages, ...(stream.end !== null && { closed: true }) } };
  }
}

async function batch(connection: GrpcConnection, { guard, writes }: BatchRequest): Promise<BatchResult> {
  const response = await connection.call('etcdserverpb.KV/Txn', {
    1: guard && { 2: COMPARE_MOD_REVISION, 3: PREFIX + guard[0], 6: guard[1] },
    2: writes.map(
      ([key, value]): Fields =>
        value === null ? { 3: { 1: PREFIX + key } } : { 2: { 1: PREFIX + key, 2: JSON.stringify(value) } },
    ),
  });
  const deleted = response
    .messages(3)
    .flatMap((result, i) => (result.message(3).integer(2) > 0 ? [writes[i]![0]] : []));
  return { revision: revisionIn(response), succeeded: response.integer(2) === 1, deleted };
}

async function scan(connection: GrpcConnection, { at, limit }: ScanRequest): Promise<ScanResult> {
  const response = await connection.call(RANGE, { ...withPrefix(PREFIX), 3: limit, 4: at ?? undefined });
  return {
    revision: revisionIn(response),
    count: response.integer(4),
    entries: response
      .messages(2)
      .map((pair) => [keyIn(pair), valueIn(pair), pair.integer(3), pair.integer(4)]),
  };
}

/** The id by which a progress notification addresses every watch of its stream. */
const ALL_WATCHES = -1;

function messagesIn(
  response: Message,
  watches: readonly number[],
  eventIn: (event: Message) => WatchEvent,
): WatchMessage[] {
  const id = response.integer(2);
  if (id === ALL_WATCHES) return [{ progress: revisionIn(response) }];
  const watch = watches.indexOf(id);
  if (response.integer(5) > 0) return [{ watch, compacted: response.integer(5) }];
  const events = response.messages(11).map(eventIn);
  return events.length === 0 ? [] : [{ watch, events }];
}

function changeIn(event: Message): [revision: number, key: string, value: unknown] {
  const pair = event.message(2);
  return [pair.integer(3), keyIn(pair), valueIn(pair)];
}

function detailedEventIn(event: Message): WatchEvent {
  const change = changeIn(event);
  const isCreation = event.message(2).integer(2) === change[0];
  const [previous] = event.messages(3);
  return previous === undefined
    ? [...change, isCreation]
    : [...change, isCreation, [previous.integer(3), valueIn(previous)]];
}

function keyIn(pair: Message): string {
  return pair.text(1).slice(PREFIX.length);
}

/** Null for a deleted or missing key. */
function valueIn(pair: Message): unknown {
  return JSON.parse(pair.text(5) || 'null');
}
