import type { NodeId } from '../../../core/faults/fault.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { DiskError, NodeContext, NodeProgram, RequestId } from '../../../core/world/node-program.ts';
import { OutputCommit } from '../shared/output-commit.ts';
import { readRecords } from '../shared/record-file.ts';
import { covers, EMPTY_VECTOR } from '../shared/vector.ts';
import type { Message, Query, Reply, Write } from './messages.ts';
import { Replica } from './replica.ts';

export interface CausalOptions {
  /** Mean time between a node's gossip rounds, in ns. */
  readonly gossip: Nanos;
}

const FILE = 'writes';

/**
 * A full replica. It serves a session only if it has every version that the session has seen (Terry et al. 1994; Lloyd
 * et al. 2011).
 */
export class CausalNode implements NodeProgram<Message, Query> {
  private readonly context: NodeContext<Message>;
  private readonly options: CausalOptions;
  private readonly replica = new Replica();
  private readonly output: OutputCommit<Message>;

  constructor(context: NodeContext<Message>, options: CausalOptions) {
    this.context = context;
    this.options = options;
    this.output = new OutputCommit(context, FILE, (message) => this.onMessage(context.id, message));
  }

  onStart(): void {
    for (const write of readRecords<Write>(this.context, FILE)) this.replica.apply(write);
    this.output.restart(this.replica.all());
    this.scheduleGossip();
  }

  onRequest(request: RequestId, query: Query): void {
    this.output.reply(request, this.serve(query));
  }

  onMessage(from: NodeId, message: Message): void {
    if (message.type === 'writes') {
      for (const write of message.writes)
        for (const applied of this.replica.receive(write)) this.output.record(applied);
      return;
    }
    const writes = this.replica.missing(message.applied);
    if (writes.length > 0) this.output.send(from, { type: 'writes', writes });
    if (message.answer) this.output.send(from, this.digest(false));
  }

  onTimer(): void {
    this.scheduleGossip();
    const { peers, random } = this.context;
    if (peers.length > 0) this.output.send(random.pick(peers), this.digest(true));
  }

  onSynced(_tag: string, error?: DiskError): void {
    this.output.onSynced(error);
  }

  private serve({ f, key, value, seen, dependencies }: Query): Reply {
    const { replica, context } = this;
    if (!covers(replica.applied, seen)) return { type: 'behind' };
    if (f === 'read') {
      const write = replica.read(key);
      if (write === undefined) return { type: 'ok', value: null, seen: EMPTY_VECTOR };
      return {
        type: 'ok',
        value: write.value,
        seen: { ...write.dependencies, [write.origin]: write.number },
      };
    }
    const write = replica.newWrite(context.id, key, value, dependencies);
    replica.apply(write);
    this.output.record(write);
    for (const peer of context.peers) this.output.send(peer, { type: 'writes', writes: [write] });
    return { type: 'ok', value, seen: { [write.origin]: write.number } };
  }

  private digest(answer: boolean): Message {
    return { type: 'digest', applied: this.replica.applied, answer };
  }

  private scheduleGossip(): void {
    const { gossip } = this.options;
    this.context.setTimer('gossip', gossip / 2 + this.context.random.int(gossip));
  }
}
