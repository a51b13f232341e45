import type { NodeId } from '../../../core/faults/fault.ts';
import type { DiskError, NodeContext, NodeProgram, RequestId } from '../../../core/world/node-program.ts';
import { appendRecord, readRecords, replaceRecords } from '../shared/record-file.ts';
import type { Query } from '../shared/request-client.ts';
import { isLater, NEVER, type Timestamp } from '../shared/timestamp.ts';

/** A value with its timestamp, as a replica stores it. */
interface Version {
  readonly ts: Timestamp;
  readonly value: unknown;
}

type Message =
  | { readonly type: 'query'; readonly op: string; readonly key: string }
  | { readonly type: 'state'; readonly op: string; readonly version: Version }
  | { readonly type: 'store'; readonly op: string; readonly key: string; readonly version: Version }
  | { readonly type: 'stored'; readonly op: string };

/** A read or write in progress, in one of its two phases (Attiya, Bar-Noy and Dolev 1995; Lynch and Shvartsman 1997). */
interface Operation {
  readonly id: string;
  readonly request: RequestId;
  readonly key: string;
  readonly write: { readonly value: unknown } | null;
  phase: 'query' | 'store';
  /** Nodes that have answered in this phase. */
  answered: Set<NodeId>;
  answers: number;
  /** In the query phase, the latest version seen so far. In the store phase, the version being stored. */
  version: Version;
  retries: number;
}

/** A `store` request that is acknowledged once its version is on disk. */
interface Unacknowledged {
  readonly to: NodeId;
  readonly op: string;
}

export interface AbdOptions {
  readonly bugs: ReadonlySet<string>;
  /** Retransmission interval for unanswered messages, in ns. */
  readonly resend: number;
}

const FILE = 'versions';
const NO_VERSION: Version = { ts: NEVER, value: null };
/** Retransmissions before an operation without a majority is abandoned. Its client has timed out by then. */
const MAX_RETRIES = 50;

/** A replica that also coordinates its own clients' operations. */
export class AbdNode implements NodeProgram<Message, Query> {
  private readonly context: NodeContext<Message>;
  private readonly options: AbdOptions;
  private readonly majority: number;
  private readonly versions = new Map<string, Version>();
  private readonly operations = new Map<string, Operation>();
  /** Incarnation number. Operation ids include it, so responses from before a restart match no current operation. */
  private boot = 0;
  private operationCount = 0;
  /** Whether the recovered state has been synced. Until then it may not be durable, so the node sends no messages. */
  private ready = false;
  private unacknowledged: Unacknowledged[] = [];
  private syncing: Unacknowledged[] | null = null;

  constructor(context: NodeContext<Message>, options: AbdOptions) {
    this.context = context;
    this.options = options;
    this.majority = Math.floor((context.peers.length + 1) / 2) + 1;
  }

  onStart(): void {
    const { disk } = this.context;
    for (const record of readRecords<{ boot: number } | ({ key: string } & Version)>(this.context, FILE)) {
      if ('boot' in record) this.boot = record.boot;
      else this.keepIfLater(record.key, record);
    }
    this.boot++;
    const stored = [...this.versions].map(([key, { ts, value }]) => ({ key, ts, value }));
    replaceRecords(disk, FILE, [{ boot: this.boot }, ...stored]);
    disk.sync('start');
  }

  onRequest(request: RequestId, query: Query): void {
    if (!this.ready) {
      this.context.reply(request, { type: 'fail', error: 'starting' });
      return;
    }
    const operation: Operation = {
      id: `${this.boot}.${++this.operationCount}`,
      request,
      key: String(query.key),
      write: query.f === 'write' ? { value: query.value } : null,
      phase: 'query',
      answered: new Set(),
      answers: 0,
      version: NO_VERSION,
      retries: 0,
    };
    this.operations.set(operation.id, operation);
    this.sendRequests(operation);
  }

  onMessage(from: NodeId, message: Message): void {
    if (!this.ready) return;
    switch (message.type) {
      case 'query': {
        const version = this.versions.get(message.key) ?? NO_VERSION;
        this.send(from, { type: 'state', op: message.op, version });
        break;
      }
      case 'store':
        this.store(from, message.op, message.key, message.version);
        break;
      case 'state': {
        const operation = this.operations.get(message.op);
        if (operation?.phase !== 'query') return;
        if (isLater(message.version.ts, operation.version.ts)) operation.version = message.version;
        if (this.hasMajority(operation, from)) this.onQueryComplete(operation);
        break;
      }
      case 'stored': {
        const operation = this.operations.get(message.op);
        if (operation?.phase === 'store' && this.hasMajority(operation, from)) this.finish(operation);
        break;
      }
    }
  }

  onTimer(id: string): void {
    const operation = this.operations.get(id);
    if (operation === undefined) return;
    if (operation.retries++ === MAX_RETRIES) this.operations.delete(id);
    else this.sendRequests(operation);
  }

  onSynced(tag: string, error?: DiskError): void {
    // After a failed sync the disk's contents are unknown, so crash and recover from whatever is readable.
    if (error !== undefined) throw error;
    if (tag === 'start') {
      this.ready = true;
      return;
    }
    const durable = this.syncing ?? [];
    this.syncing = null;
    this.syncNext();
    for (const { to, op } of durable) this.send(to, { type: 'stored', op });
  }

  /** Sends the current phase's request to every node that has not responded, including this node. */
  private sendRequests(operation: Operation): void {
    const { id, key, phase, version } = operation;
    this.context.setTimer(id, this.options.resend);
    const message: Message =
      phase === 'query' ? { type: 'query', op: id, key } : { type: 'store', op: id, key, version };
    for (const peer of this.context.peers) {
      if (!operation.answered.has(peer)) this.context.send(peer, message);
    }
    if (!operation.answered.has(this.context.id)) this.onMessage(this.context.id, message);
  }

  /** Counts a response. Returns true if the phase now has exactly a majority. */
  private hasMajority(operation: Operation, from: NodeId): boolean {
    const isFirstResponse = !operation.answered.has(from);
    operation.answered.add(from);
    // Retransmission or duplication repeats a node's response, which must count only once.
    if (isFirstResponse || this.options.bugs.has('acks-counted-twice')) operation.answers++;
    return operation.answers === this.majority;
  }

  private onQueryComplete(operation: Operation): void {
    if (operation.write !== null) {
      const n = operation.version.ts.n + 1;
      // Two clients may both find n, so the writer's name breaks the tie.
      const writer = this.options.bugs.has('timestamp-without-client') ? '' : operation.request.client;
      operation.version = { ts: { n, writer }, value: operation.write.value };
    } else if (this.options.bugs.has('no-write-back')) {
      // The bug: if only a minority stores the value, a later read by another coordinator may miss it.
      this.finish(operation);
      return;
    }
    operation.phase = 'store';
    operation.answered = new Set();
    operation.answers = 0;
    operation.retries = 0;
    this.sendRequests(operation);
  }

  private finish(operation: Operation): void {
    this.operations.delete(operation.id);
    this.context.cancelTimer(operation.id);
    const value = operation.write === null ? { value: operation.version.value } : {};
    this.context.reply(operation.request, { type: 'ok', ...value });
  }

  /** Keeps the version if it is later than the current one. Acknowledges in either case, after a sync. */
  private store(from: NodeId, op: string, key: string, version: Version): void {
    if (this.keepIfLater(key, version))
      appendRecord(this.context.disk, FILE, { key, ts: version.ts, value: version.value });
    this.unacknowledged.push({ to: from, op });
    if (this.syncing === null) this.syncNext();
  }

  private syncNext(): void {
    if (this.unacknowledged.length === 0) return;
    this.syncing = this.unacknowledged;
    this.unacknowledged = [];
    this.context.disk.sync('store');
  }

  private keepIfLater(key: string, { ts, value }: Version): boolean {
    if (!isLater(ts, (this.versions.get(key) ?? NO_VERSION).ts)) return false;
    this.versions.set(key, { ts, value });
    return true;
  }

  private send(to: NodeId, message: Message): void {
    if (to === this.context.id) this.onMessage(to, message);
    else this.context.send(to, message);
  }
}
