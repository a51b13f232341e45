import type { NodeId } from '../../../core/faults/fault.ts';
import type { NodeContext, RequestId } from '../../../core/world/node-program.ts';
import type { OutputCommit } from '../shared/output-commit.ts';
import type { Query } from '../shared/request-client.ts';
import { isLater } from '../shared/timestamp.ts';
import type { Version } from '../shared/versions.ts';
import type { Message } from './messages.ts';
import { newOperation, type Operation } from './operation.ts';
import type { QuorumOptions } from './options.ts';
import { ringFrom } from './ring.ts';

/** Coordinates the operations of a node's clients (Gifford 1979; DeCandia et al. 2007, §4.5). */
export class Coordinator {
  private readonly context: NodeContext<Message>;
  private readonly options: QuorumOptions;
  private readonly output: OutputCommit<Message>;
  private readonly nodes: readonly NodeId[];
  private readonly replicas: number;
  private readonly r: number;
  private readonly w: number;
  private readonly operations = new Map<string, Operation>();

  constructor(context: NodeContext<Message>, options: QuorumOptions, output: OutputCommit<Message>) {
    this.context = context;
    this.options = options;
    this.output = output;
    this.nodes = [context.id, ...context.peers].sort();
    this.replicas = Math.min(options.replicas || this.nodes.length, this.nodes.length);
    const majority = Math.floor(this.replicas / 2) + 1;
    this.r = Math.min(options.r || majority, this.replicas);
    // The bug: with r + w = n, a read quorum may consist of exactly the replicas that a write missed.
    this.w = options.bugs.has('small-quorums')
      ? this.replicas - this.r
      : Math.min(options.w || majority, this.replicas);
  }

  /** The replicas of a key. */
  replicasOf(key: string): NodeId[] {
    return ringFrom(this.nodes, key).slice(0, this.replicas);
  }

  begin(request: RequestId, query: Query): void {
    const operation = newOperation(
      request,
      query,
      this.replicasOf(String(query.key)),
      this.context.monotonic(),
    );
    this.operations.set(operation.id, operation);
    // The bug: a wall-clock timestamp skips the query phase, but a clock that is set back makes a later write lose.
    if (operation.write !== null && this.options.bugs.has('wall-clock'))
      this.beginStore(operation, this.context.wallClock());
    else this.sendRequests(operation);
  }

  /** Handles a replica's response in the query phase. */
  onState(from: NodeId, op: string, { ts, value }: Version): void {
    const operation = this.operations.get(op);
    if (operation?.phase !== 'query') return;
    operation.answered.set(from, ts);
    if (isLater(ts, operation.version.ts)) operation.version = { key: operation.key, ts, value };
    if (this.hasQuorum(operation, this.r)) this.onQueryComplete(operation);
  }

  /** Handles a replica's acknowledgement that the version, or a later one, is on its disk. */
  onStored(from: NodeId, op: string): void {
    const operation = this.operations.get(op);
    if (operation?.phase !== 'store') return;
    operation.answered.set(from, operation.version.ts);
    if (this.hasQuorum(operation, this.w)) this.finish(operation);
  }

  onTimer(op: string): void {
    const operation = this.operations.get(op);
    if (operation === undefined) return;
    // The bug: if the key's replicas do not respond, other nodes hold the version until it can be handed off
    // (DeCandia et al. 2007, §4.6). Two such quorums need not intersect.
    if (this.options.bugs.has('sloppy-quorum')) operation.asked = ringFrom(this.nodes, operation.key);
    const timedOut = this.context.monotonic() - operation.began >= this.options.patience;
    if (timedOut) this.onQuorumTimeout(operation);
    else this.sendRequests(operation);
  }

  /** Sends the current phase's request to every replica that has not responded, which may include this node. */
  private sendRequests(operation: Operation): void {
    const { id, key, phase, version } = operation;
    this.context.setTimer(id, this.options.resend);
    const message: Message =
      phase === 'query' ? { type: 'query', op: id, key } : { type: 'store', op: id, version };
    // Send to this node last: it may write to disk, which holds back all later messages until the sync.
    const { answered, asked } = operation;
    const me = this.context.id;
    for (const node of asked) if (node !== me && !answered.has(node)) this.output.send(node, message);
    if (asked.includes(me) && !answered.has(me)) this.output.send(me, message);
  }

  private hasQuorum({ answered }: Operation, quorumSize: number): boolean {
    // A node that may continue without a quorum also waits for its own copy, because its peers may be unreachable next time.
    return answered.size >= quorumSize && (this.options.tooFew === 'refuse' || answered.has(this.context.id));
  }

  private onQueryComplete(operation: Operation): void {
    const { write, version } = operation;
    if (write !== null) this.beginStore(operation, version.ts.n + 1);
    else if (this.options.writeBack) this.beginStore(operation, version.ts.n);
    else this.finish(operation);
  }

  private beginStore(operation: Operation, n: number): void {
    const { id, key, write } = operation;
    // Two writers may both find n, so the operation id breaks the tie.
    if (write !== null) operation.version = { key, ts: { n, writer: id }, value: write.value };
    operation.phase = 'store';
    operation.answered = new Map();
    this.sendRequests(operation);
  }

  /** The CAP trade-off: reject and stay consistent, or continue and stay available (Gilbert and Lynch 2002). */
  private onQuorumTimeout(operation: Operation): void {
    if (this.options.tooFew === 'refuse') {
      // A write that reached even one replica may become visible later, so its outcome is unknown.
      const hadNoEffect = operation.write === null || operation.phase === 'query';
      this.end(operation, { type: hadNoEffect ? 'fail' : 'info', error: 'no-quorum' });
    } else if (!operation.answered.has(this.context.id)) this.sendRequests(operation);
    else if (operation.phase === 'query') this.onQueryComplete(operation);
    else this.finish(operation);
  }

  private finish(operation: Operation): void {
    const { write, version } = operation;
    this.end(operation, write === null ? { type: 'ok', value: version.value } : { type: 'ok' });
    if (operation.phase === 'query') this.repair(operation);
  }

  private end(operation: Operation, answer: object): void {
    this.operations.delete(operation.id);
    this.context.cancelTimer(operation.id);
    this.output.reply(operation.request, answer);
  }

  /** Read repair: sends the version that the read returned to each stale replica (DeCandia et al. 2007, §5). */
  private repair({ answered, version }: Operation): void {
    for (const [node, ts] of answered)
      if (isLater(version.ts, ts)) this.output.send(node, { type: 'versions', versions: [version] });
  }
}
