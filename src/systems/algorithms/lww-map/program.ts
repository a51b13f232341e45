import type { NodeId } from '../../../core/faults/fault.ts';
import type { DiskError, NodeContext, NodeProgram, RequestId } from '../../../core/world/node-program.ts';
import { appendRecord, readRecords, replaceRecords } from '../shared/record-file.ts';
import type { Query } from '../shared/request-client.ts';
import { isLater } from '../shared/timestamp.ts';
import { type Digest, type KeyedVersion as Entry, Versions } from '../shared/versions.ts';

type Message =
  /** Entries that were just written, or that the receiver's digest lacked. */
  | { readonly type: 'entries'; readonly entries: readonly Entry[] }
  /** The sender's digest. The receiver responds with its newer entries, and also with its own digest if `answer` is true. */
  | { readonly type: 'digest'; readonly stamps: Digest; readonly answer: boolean };

/** An entry that awaits a sync. It stays invisible until it is durable, because a crash could otherwise undo it. */
interface UnsyncedEntry {
  readonly entry: Entry;
  /** The client request that wrote the entry, or null if the entry came from a peer. */
  readonly request: RequestId | null;
}

export interface LwwMapOptions {
  readonly bugs: ReadonlySet<string>;
  /** Mean time between gossip rounds, in ns. */
  readonly gossip: number;
}

const FILE = 'entries';

/** A replica of a last-writer-wins map, synchronized by anti-entropy (Demers et al. 1987). */
export class LwwMapNode implements NodeProgram<Message, Query> {
  private readonly context: NodeContext<Message>;
  private readonly options: LwwMapOptions;
  private readonly entries = new Versions();
  /** Lamport's logical clock (1978): at least as large as any time that this node has seen. */
  private clock = 0;
  private ready = false;
  private incoming: UnsyncedEntry[] = [];
  private syncing: UnsyncedEntry[] | null = null;

  constructor(context: NodeContext<Message>, options: LwwMapOptions) {
    this.context = context;
    this.options = options;
  }

  onStart(): void {
    const { disk } = this.context;
    for (const entry of readRecords<Entry>(this.context, FILE)) this.merge(entry);
    replaceRecords(disk, FILE, this.entries.all());
    disk.sync('start');
  }

  onRequest(request: RequestId, { f, key, value }: Query): void {
    const name = String(key);
    if (!this.ready) {
      this.context.reply(request, { type: 'fail', error: 'starting' });
    } else if (f === 'write') {
      // The bug: without a tie-breaker each node keeps the write that arrived first, which differs between nodes.
      const writer = this.options.bugs.has('merge-not-commutative') ? '' : this.context.id;
      const ts = { n: this.nextTime(), writer };
      this.store({ entry: { key: name, value, ts }, request });
    } else {
      this.context.reply(request, { type: 'ok', value: this.entries.get(name).value ?? null });
    }
  }

  onMessage(from: NodeId, message: Message): void {
    if (!this.ready) return;
    if (message.type === 'entries') {
      for (const entry of message.entries) {
        this.clock = Math.max(this.clock, entry.ts.n);
        if (isLater(entry.ts, this.entries.get(entry.key).ts)) this.store({ entry, request: null });
      }
    } else {
      const newer = this.entries.laterThan(message.stamps);
      if (newer.length > 0) this.context.send(from, { type: 'entries', entries: newer });
      if (message.answer) this.context.send(from, this.digest(false));
    }
  }

  onTimer(): void {
    this.scheduleGossip();
    if (this.context.peers.length > 0)
      this.context.send(this.context.random.pick(this.context.peers), this.digest(true));
  }

  onSynced(tag: string, error?: DiskError): void {
    // After a failed sync the disk's contents are unknown, so crash and recover from whatever is readable.
    if (error !== undefined) throw error;
    if (tag === 'start') {
      this.ready = true;
      // The bug: each write is sent only once, so a replica that misses it never gets it.
      if (!this.options.bugs.has('no-anti-entropy')) this.scheduleGossip();
      return;
    }
    const durable = this.syncing ?? [];
    this.syncing = null;
    this.syncNext();
    const written: Entry[] = [];
    for (const { entry, request } of durable) {
      this.merge(entry);
      if (request === null) continue;
      this.context.reply(request, { type: 'ok' });
      written.push(entry);
    }
    if (written.length > 0)
      for (const peer of this.context.peers) this.context.send(peer, { type: 'entries', entries: written });
  }

  private nextTime(): number {
    // The bug: if the wall clock is set back, a later write gets an older timestamp and is lost.
    if (this.options.bugs.has('wall-clock')) return this.context.wallClock();
    return ++this.clock;
  }

  private merge(entry: Entry): void {
    this.clock = Math.max(this.clock, entry.ts.n);
    this.entries.keep(entry);
  }

  private store(incoming: UnsyncedEntry): void {
    appendRecord(this.context.disk, FILE, incoming.entry);
    this.incoming.push(incoming);
    if (this.syncing === null) this.syncNext();
  }

  private syncNext(): void {
    if (this.incoming.length === 0) return;
    this.syncing = this.incoming;
    this.incoming = [];
    this.context.disk.sync('entries');
  }

  private digest(answer: boolean): Message {
    return { type: 'digest', stamps: this.entries.stamps(), answer };
  }

  private scheduleGossip(): void {
    const { gossip } = this.options;
    this.context.setTimer('gossip', gossip / 2 + this.context.random.int(gossip));
  }
}
