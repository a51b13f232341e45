import type { NodeId } from '../../../core/faults/fault.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { DiskError, NodeContext, NodeProgram, RequestId } from '../../../core/world/node-program.ts';
import { OutputCommit } from '../shared/output-commit.ts';
import { readRecords } from '../shared/record-file.ts';
import type { Query } from '../shared/request-client.ts';
import { type NamedEdit, Replica, Server } from './replica.ts';
import type { Edit } from './transform.ts';

export type Message =
  /** To the server: requests the edits after `revision`, and optionally submits an edit based on that revision. */
  | { readonly type: 'sync'; readonly revision: number; readonly edit: NamedEdit | null }
  /** From the server: its history, starting at revision `from`. */
  | { readonly type: 'history'; readonly from: number; readonly edits: readonly NamedEdit[] };

/** A record of the durable log, which is replayed on restart. */
type LogRecord =
  | { readonly type: 'made'; readonly edit: Edit }
  | { readonly type: 'received'; readonly edit: NamedEdit }
  | { readonly type: 'ordered'; readonly edit: NamedEdit };

export interface CollabOptions {
  readonly bugs: ReadonlySet<string>;
  /** Mean interval at which a replica polls the server, in ns. */
  readonly sync: Nanos;
}

const FILE = 'edits';
/** Maximum number of edits in one message. */
const BATCH = 100;

/** A replica of a collaboratively edited text. The first node is also the server. */
export class CollabNode implements NodeProgram<Message, Query> {
  private readonly context: NodeContext<Message>;
  private readonly syncInterval: Nanos;
  private readonly output: OutputCommit<Message>;
  private readonly replica: Replica;
  private readonly server: Server;
  private readonly serverId: NodeId;

  constructor(context: NodeContext<Message>, { bugs, sync }: CollabOptions) {
    this.context = context;
    this.syncInterval = sync;
    this.output = new OutputCommit(context, FILE, (message) => this.onMessage(context.id, message));
    this.replica = new Replica(context.id, bugs);
    this.server = new Server(bugs);
    this.serverId = [context.id, ...context.peers].sort()[0]!;
  }

  onStart(): void {
    const records = readRecords<LogRecord>(this.context, FILE);
    for (const { type, edit } of records) {
      if (type === 'made') this.replica.make(edit);
      else if (type === 'received') this.replica.receive(edit);
      else this.server.append(edit);
    }
    this.output.restart(records);
    this.onTimer();
  }

  onRequest(request: RequestId, { f, value }: Query): void {
    const saw = { ...this.replica.applied };
    if (f === 'read') {
      this.output.reply(request, { type: 'ok', value: { updates: saw, state: this.replica.text } });
      return;
    }
    const { text } = this.replica;
    const { at, element } = value as { readonly at: number; readonly element?: unknown };
    if (f === 'delete' && text.length === 0) {
      this.output.reply(request, { type: 'fail', error: 'empty' });
      return;
    }
    const edit: Edit =
      f === 'insert'
        ? { kind: 'insert', at: Math.min(at, text.length), element, author: this.context.id }
        : { kind: 'delete', at: Math.min(at, text.length - 1) };
    const deleted = edit.kind === 'delete' ? { element: text[edit.at] } : {};
    const { author, number } = this.replica.make(edit);
    this.record({ type: 'made', edit });
    const update = `${author}:${number}`;
    this.output.reply(request, { type: 'ok', value: { update, saw, state: this.replica.text, ...deleted } });
    if (this.replica.pending.length === 1) this.syncWithServer();
  }

  onMessage(from: NodeId, message: Message): void {
    if (message.type === 'sync') this.serve(from, message);
    else this.catchUp(message);
  }

  onTimer(): void {
    this.context.setTimer('sync', this.syncInterval / 2 + this.context.random.int(this.syncInterval));
    this.syncWithServer();
  }

  onSynced(_tag: string, error?: DiskError): void {
    this.output.onSynced(error);
  }

  /** Submits only the oldest pending edit: the positions in the next one assume that the server has ordered it. */
  private syncWithServer(): void {
    const { revision, pending } = this.replica;
    this.output.send(this.serverId, { type: 'sync', revision, edit: pending[0] ?? null });
  }

  private serve(from: NodeId, { revision, edit }: Message & { readonly type: 'sync' }): void {
    const { server } = this;
    const ordered = edit === null ? null : server.order(revision, edit);
    if (ordered !== null) this.record({ type: 'ordered', edit: ordered });
    const edits = server.history.slice(revision, revision + BATCH);
    if (edits.length > 0) this.output.send(from, { type: 'history', from: revision, edits });
  }

  private catchUp({ from, edits }: Message & { readonly type: 'history' }): void {
    const { replica } = this;
    if (from > replica.revision || from + edits.length <= replica.revision) return;
    for (const edit of edits.slice(replica.revision - from)) {
      replica.receive(edit);
      this.record({ type: 'received', edit });
    }
    if (replica.pending.length > 0) this.syncWithServer();
  }

  private record(record: LogRecord): void {
    this.output.record(record);
  }
}
