import type { NodeId } from '../../../core/faults/fault.ts';
import type { DiskError, NodeContext, RequestId } from '../../../core/world/node-program.ts';
import { appendRecord, replaceRecords } from './record-file.ts';

/** A message or response that may be sent once `after` records are durable. */
type Output<M> =
  | { readonly after: number; readonly to: NodeId; readonly message: M }
  | { readonly after: number; readonly request: RequestId; readonly answer: unknown };

/** The tag passed to `disk.sync`. */
const TAG = 'output-commit';

/**
 * Manages a node's record file and all of its output. A message or response is held back until every record written
 * before it is on disk, so no other node or client relies on state that a crash can undo (the output commit problem;
 * Elnozahy, Alvisi, Wang and Johnson 2002, §2.4). Messages from the node to itself wait too, because its own vote must
 * be as durable as a peer's vote.
 */
export class OutputCommit<M> {
  private readonly context: NodeContext<M>;
  private readonly file: string;
  private readonly deliver: (message: M) => void;
  /** Record counts: written so far, durable, and durable once the sync in flight completes. */
  private written = 0;
  private durable = 0;
  private syncing: number | null = null;
  private held: Output<M>[] = [];

  /** `deliver` receives the messages that the node sends to itself. */
  constructor(context: NodeContext<M>, file: string, deliver: (message: M) => void) {
    this.context = context;
    this.file = file;
    this.deliver = deliver;
  }

  /** Replaces the file with `records`. Recovered records may not have been durable, so output waits for the sync. */
  restart(records: readonly object[]): void {
    replaceRecords(this.context.disk, this.file, records);
    this.onWritten();
  }

  record(record: object): void {
    appendRecord(this.context.disk, this.file, record);
    this.onWritten();
  }

  send(to: NodeId, message: M): void {
    this.sendOrHold({ after: this.written, to, message });
  }

  reply(request: RequestId, answer: unknown): void {
    this.sendOrHold({ after: this.written, request, answer });
  }

  /** Handles the end of a sync. Throws if it failed: the disk's contents are then unknown, and the node must restart. */
  onSynced(error?: DiskError): void {
    if (error !== undefined) throw error;
    this.durable = this.syncing!;
    this.syncing = null;
    if (this.written > this.durable) this.sync();
    const held = this.held;
    this.held = [];
    for (const output of held) this.sendOrHold(output);
  }

  /** Starts a sync unless one is in flight. Records written during a sync share the next one (group commit). */
  private onWritten(): void {
    this.written++;
    if (this.syncing === null) this.sync();
  }

  private sync(): void {
    this.syncing = this.written;
    this.context.disk.sync(TAG);
  }

  private sendOrHold(output: Output<M>): void {
    if (output.after > this.durable) this.held.push(output);
    else if ('request' in output) this.context.reply(output.request, output.answer);
    else if (output.to === this.context.id) this.deliver(output.message);
    else this.context.send(output.to, output.message);
  }
}
