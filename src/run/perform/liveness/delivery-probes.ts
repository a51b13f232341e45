import type { NodeId } from '../../../core/faults/fault.ts';
import type { Invocation } from '../../../core/world/client.ts';
import { MAX_EMPTY_POLLS } from './backlog.ts';
import type { Shortfall } from './baseline.ts';
import { Draws, MAX_DRAWS } from './draws.ts';
import type { Prober } from './probes.ts';
import type { RunState } from './run-state.ts';
import type { Sessions } from './sessions.ts';

/** The number of logs that get a message. */
const MAX_LOGS = 32;

/** The number of messages without a key in a round, over all nodes. A queue may spread them over partitions. */
const SAMPLE = 12;

/** The rounds that send messages. A late request of the run may consume a message, so one batch is not enough. */
const SENDING_ROUNDS: readonly number[] = [1, 8, 24];

/** Messages that were acknowledged in one round, and not yet delivered. `log` is undefined for a queue or a set. */
interface Batch {
  readonly log: unknown;
  readonly messages: Set<string>;
}

/** Finds queues, logs and sets that accept new elements, but no longer return them. Each must deliver one whole batch. */
export class DeliveryProbes {
  private readonly state: RunState;
  private readonly prober: Prober;
  private readonly sessions: Sessions;
  private batches: Batch[] = [];
  private readonly sent = new Set<string>();
  /** The nodes that have returned messages of a log during the run, but no new one yet. */
  private silent = new Set<NodeId>();
  private round = 0;

  constructor(state: RunState, prober: Prober, sessions: Sessions) {
    this.state = state;
    this.prober = prober;
    this.sessions = sessions;
  }

  /** Repeats the final reads on each node. Returns nothing once the new messages have arrived. */
  async attempt(): Promise<Shortfall | undefined> {
    const { baseline, liveNodes, hasBacklog, deliveringNodes } = this.state;
    const { kinds } = baseline;
    // The final reads of a user's workload need not receive all messages.
    const producer = !kinds.isUserWorkload && baseline.served.find(([kind]) => kinds.isProducer(kind));
    if (!producer || hasBacklog) return undefined;
    const [kind, { keys }] = producer;
    const hasLogs = keys.size > 0;
    const isFirst = ++this.round === 1;
    if (SENDING_ROUNDS.includes(this.round)) {
      if (hasLogs) await this.sendToLogs(kind, isFirst ? [...keys.keys()].slice(0, MAX_LOGS) : this.logs);
      else await this.sendToNodes(kind);
    }
    if (isFirst && hasLogs && this.sent.size > 0)
      this.silent = new Set(liveNodes.filter((node) => deliveringNodes.has(node)));
    const before = this.missing;
    let isRead = false;
    for (const node of liveNodes) if (await this.consume(node)) isRead = true;
    // Other probes judge reads that fail.
    if (this.batches.length + this.silent.size === 0 || (!isRead && isFirst)) return undefined;
    const scope = this.batches.length === 0 ? { nodes: [...this.silent] } : hasLogs && { keys: this.logs };
    return { kinds: [kind], ...scope, lag: 'delivery', isTentative: this.missing < before };
  }

  private get logs(): unknown[] {
    return [...new Set(this.batches.map(({ log }) => log))];
  }

  private get missing(): number {
    return this.batches.reduce((sum, { messages }) => sum + messages.size, 0);
  }

  private async sendToNodes(kind: string): Promise<void> {
    const nodes = this.state.liveNodes;
    const acknowledged: Invocation[] = [];
    while (acknowledged.length < SAMPLE && nodes.length > 0) {
      const [node, op] = [nodes.shift()!, this.prober.drawKind(kind)];
      if (op === undefined || (await this.prober.perform(node, op)).type !== 'ok') continue;
      acknowledged.push(op);
      nodes.push(node);
    }
    if (acknowledged.length > 0) this.addBatch(undefined, acknowledged);
  }

  /** This needs sessions, because a client of a log sends only after it has subscribed. */
  private async sendToLogs(kind: string, logs: readonly unknown[]): Promise<void> {
    const { kinds } = this.state.baseline;
    const unsent = new Set(logs);
    for (const node of this.state.liveNodes) {
      if (unsent.size === 0) return;
      const [untried, performed] = [new Set(unsent), new Set<string>()];
      await this.sessions.run(node, {
        isWanted: (op) =>
          op.f === kind ? untried.has(kinds.keysOf(op)[0]) : kinds.isReadOnly(op.f) && !performed.has(op.f),
        onCompletion: (op, _node, { type }) => {
          performed.add(op.f);
          const [log] = kinds.keysOf(op);
          if (op.f === kind && untried.delete(log) && type === 'ok') {
            unsent.delete(log);
            this.addBatch(log, [op]);
          }
          return untried.size === 0 ? 'stop' : undefined;
        },
      });
    }
  }

  private addBatch(log: unknown, ops: readonly Invocation[]): void {
    const messages = new Set(ops.map((op) => this.state.baseline.kinds.messageOf(op)));
    this.batches.push({ log, messages });
    for (const message of messages) this.sent.add(message);
  }

  /** Runs the workload's final reads with one client, while messages are missing. Returns false if a read fails. */
  private async consume(node: NodeId): Promise<boolean> {
    const { prober, silent, state } = this;
    const { workload, workloadOptions, spec } = state.test;
    const { kinds } = state.baseline;
    const finale = new Draws(workload.finale(workloadOptions), spec, state.world.nodes, 0);
    for (let empty = 0; this.batches.length > 0 || silent.has(node); ) {
      const op = finale.begin(() => true, MAX_DRAWS, 0);
      if (op === undefined) break;
      const completion = await prober.perform(node, op);
      // An indeterminate dequeue may have removed any message.
      if (completion.type === 'info' && !kinds.isReadOnly(op.f)) this.batches = [];
      if (!kinds.isServed(op.f, completion)) {
        silent.delete(node);
        return false;
      }
      const messages = kinds.deliveredBy(op.f, completion);
      empty = op.f === 'poll' && messages.length === 0 ? empty + 1 : 0;
      finale.complete(op, empty > 0 && empty < MAX_EMPTY_POLLS ? { type: 'fail' } : completion);
      for (const message of messages) if (this.sent.has(message)) this.receive(node, message);
    }
    return true;
  }

  private receive(node: NodeId, message: string): void {
    this.silent.delete(node);
    const batch = this.batches.find(({ messages }) => messages.delete(message));
    if (batch?.messages.size === 0) this.batches = this.batches.filter(({ log }) => log !== batch.log);
  }
}
