import type { NodeId } from '../../../core/faults/fault.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { DiskError, NodeContext, NodeProgram, RequestId } from '../../../core/world/node-program.ts';
import type { Query } from '../shared/log-client.ts';
import { OutputCommit } from '../shared/output-commit.ts';
import { readRecords } from '../shared/record-file.ts';
import { idOf, type RpcMessage } from './messages.ts';
import { Server } from './server.ts';
import { Stub } from './stub.ts';

export interface RpcOptions {
  readonly bugs: ReadonlySet<string>;
  /** Retry interval for calls, in ns. */
  readonly retry: Nanos;
}

const FILE = 'performed';
const TICK = 'retry';

/** A node that forwards its clients' calls. The first node is also the server. */
export class RpcNode implements NodeProgram<RpcMessage, Query> {
  private readonly context: NodeContext<RpcMessage>;
  private readonly retryInterval: Nanos;
  private readonly output: OutputCommit<RpcMessage>;
  private readonly stub: Stub;
  private readonly server: Server | null;

  constructor(context: NodeContext<RpcMessage>, { bugs, retry }: RpcOptions) {
    this.context = context;
    this.retryInterval = retry;
    this.output = new OutputCommit(context, FILE, (message) => this.onMessage(context.id, message));
    const [first] = [context.id, ...context.peers].sort() as [NodeId];
    this.stub = new Stub(this.output, first, bugs);
    this.server = first === context.id ? new Server(bugs) : null;
  }

  onStart(): void {
    this.scheduleTick();
    if (this.server === null) return;
    for (const query of readRecords<Query>(this.context, FILE)) this.server.restore(query);
    this.output.restart(this.server.records);
  }

  onRequest(request: RequestId, query: Query): void {
    this.stub.call(request, query);
  }

  onMessage(from: NodeId, message: RpcMessage): void {
    if (message.type === 'result') this.stub.onResult(message.id, message.answer);
    else for (const query of message.calls) this.serve(from, query);
  }

  onTimer(): void {
    this.scheduleTick();
    this.stub.onTick();
  }

  onSynced(_tag: string, error?: DiskError): void {
    this.output.onSynced(error);
  }

  leads(): boolean {
    return this.server !== null;
  }

  /** Performs a call. Output commit holds the response back until the call's record is on disk. */
  private serve(from: NodeId, query: Query): void {
    const answer = this.server?.serve(query, (performed) => this.output.record(performed));
    if (answer !== undefined) this.output.send(from, { type: 'result', id: idOf(query), answer });
  }

  private scheduleTick(): void {
    this.context.setTimer(TICK, this.retryInterval);
  }
}
