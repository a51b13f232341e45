import type { NodeId } from '../../../core/faults/fault.ts';
import { MAX_EMPTY_POLLS } from './backlog.ts';
import type { Shortfall } from './baseline.ts';
import { Draws, MAX_DRAWS } from './draws.ts';
import type { Prober, Round } from './probes.ts';
import type { RunState } from './run-state.ts';
import type { Sessions } from './sessions.ts';

/** The number of logs that get a message. */
const MAX_LOGS = 32;

/** The number of messages without a key in a batch, over all nodes. A queue may spread them over partitions. */
const BATCH_SIZE = 12;

/** A late dequeue of the run may remove messages of the first batches. */
const UNCERTAIN_BATCHES = 2;
const MAX_BATCHES = 6;

/** A batch whose messages may have been removed is replaced after this many rounds. */
const UNCERTAIN_ROUNDS = 8;

const UNTESTED = 'the delivery of new messages';

/** Finds queues, logs and sets that accept new messages, but no longer return them. */
export class DeliveryProbes {
  private readonly state: RunState;
  private readonly prober: Prober;
  private readonly sessions: Sessions;
  /** The acknowledged messages of the current batch, each with its log if it has one. */
  private readonly sent = new Map<string, unknown>();
  /** The messages that have not arrived, of the current batch and of all batches. */
  private readonly missing = new Set<string>();
  private readonly undelivered = new Set<string>();
  /** The nodes that have returned messages of a log during the run, but no new one yet. */
  private readonly silent = new Set<NodeId>();
  /** For each node, the number of rounds in a row in which a read has failed. */
  private readonly failedRounds = new Map<NodeId, number>();
  /** Whether a dequeue with an unknown result may have removed messages of the current batch. */
  private isUncertain = false;

  constructor(state: RunState, prober: Prober, sessions: Sessions) {
    this.state = state;
    this.prober = prober;
    this.sessions = sessions;
  }

  /** The stages for a queue or a set. */
  *collectionStages(): Iterable<Round> {
    const { kinds } = this.state.baseline;
    const { kind, logs } = this.producer ?? {};
    if (kind === undefined || logs!.length > 0) return;
    for (let batch = 0; batch < MAX_BATCHES; batch++) {
      this.sent.clear();
      this.missing.clear();
      this.isUncertain = batch < UNCERTAIN_BATCHES && kinds.functions.some((f) => kinds.removesMessages(f));
      const nodes = new Set(this.state.liveNodes);
      yield () => this.sendToNodes(kind, nodes);
      yield* this.arrivals(kind);
      if (this.missing.size === 0) return;
    }
    const excuse = 'operations with an unknown result may have removed them';
    yield async () => ((await this.receive(kind)) ? { kinds: [kind], lag: 'delivery', excuse } : undefined);
  }

  /** The stages for logs. They need working sessions, because a client of a log sends only after it has subscribed. */
  *logStages(): Iterable<Round> {
    const { liveNodes, deliveringNodes } = this.state;
    const { kind, logs } = this.producer ?? {};
    const unsent = new Set(logs?.slice(0, MAX_LOGS));
    if (kind === undefined || unsent.size === 0) return;
    yield () => this.sendToLogs(kind, unsent);
    if (this.sent.size === 0) return;
    for (const node of liveNodes) if (deliveringNodes.has(node)) this.silent.add(node);
    yield* this.arrivals(kind);
    yield async () => (await this.receive(kind)) ?? this.silenceOf(kind);
  }

  /** Waits for the current batch. The bound starts again whenever a message arrives, since a slow system is not stuck. */
  private *arrivals(kind: string): Iterable<Round> {
    for (let before = -1; this.missing.size > 0 && this.undelivered.size !== before; ) {
      before = this.undelivered.size;
      let round = 0;
      yield async () => {
        const shortfall = await this.receive(kind);
        const isReplaced = ++round >= UNCERTAIN_ROUNDS && this.isUncertain;
        return isReplaced || this.undelivered.size < before ? undefined : shortfall;
      };
    }
  }

  private get producer(): { readonly kind: string; readonly logs: readonly unknown[] } | undefined {
    const { kinds, served } = this.state.baseline;
    // The final reads of a user's workload need not receive all messages.
    if (kinds.isUserWorkload || this.state.hasBacklog) return undefined;
    const found = served.find(([kind]) => kinds.isProducer(kind));
    return found && { kind: found[0], logs: [...found[1].keys.keys()] };
  }

  /** Fills the batch through all nodes in turn. `unused` keeps the nodes that serve such operations, but have failed so far. */
  private async sendToNodes(kind: string, unused: Set<NodeId>): Promise<Shortfall | undefined> {
    const { kinds, services } = this.state.baseline;
    const nodes = [...unused];
    for (const node of nodes) {
      if (this.sent.size >= BATCH_SIZE && !unused.has(node)) continue;
      const op = this.prober.drawKind(kind);
      if (op === undefined) return undefined;
      const isSent = (await this.prober.perform(node, op)).type === 'ok';
      if (isSent || !services.get(kind)!.working.has(node)) unused.delete(node);
      if (!isSent) continue;
      this.add(kinds.messageOf(op));
      nodes.push(node);
    }
    if (unused.size === 0) return undefined;
    // This makes room in a bounded queue.
    await this.receive(kind);
    return { kinds: [kind], nodes: [...unused], untested: UNTESTED };
  }

  private async sendToLogs(kind: string, unsent: Set<unknown>): Promise<Shortfall | undefined> {
    const { kinds } = this.state.baseline;
    for (const node of this.state.liveNodes) {
      const [untried, performed] = [new Set(unsent), new Set<string>()];
      await this.sessions.run(node, {
        isWanted: (op) =>
          op.f === kind ? untried.has(kinds.keysOf(op)[0]) : kinds.isReadOnly(op.f) && !performed.has(op.f),
        onCompletion: (op, _node, { type }) => {
          performed.add(op.f);
          const [log] = kinds.keysOf(op);
          if (op.f === kind && untried.delete(log) && type === 'ok') {
            unsent.delete(log);
            this.add(kinds.messageOf(op), log);
          }
          return untried.size === 0 ? 'stop' : undefined;
        },
      });
      if (unsent.size === 0) return undefined;
    }
    return { kinds: [kind], keys: [...unsent], untested: UNTESTED };
  }

  private add(message: string, log?: unknown): void {
    this.sent.set(message, log);
    this.missing.add(message);
    this.undelivered.add(message);
  }

  /** Repeats the final reads on each node. Returns nothing once each message has arrived on some node. */
  private async receive(kind: string): Promise<Shortfall | undefined> {
    const { missing, failedRounds } = this;
    for (const node of this.state.liveNodes)
      failedRounds.set(node, (await this.consume(node)) ? 0 : (failedRounds.get(node) ?? 0) + 1);
    if (missing.size === 0) return undefined;
    const keys = [...missing].flatMap((message) => this.sent.get(message) ?? []);
    return { kinds: [kind], ...(keys.length > 0 && { keys }), lag: 'delivery' };
  }

  /** Judges the nodes that serve polls, but return no new message. A former leader may reject all polls. */
  private silenceOf(kind: string): Shortfall | undefined {
    const polled = [...this.silent].filter((node) => this.prober.hasServed(node, 'poll'));
    const nodes = polled.filter((node) => this.failedRounds.get(node)! < UNCERTAIN_ROUNDS);
    if (nodes.length > 0) return { kinds: [kind], nodes, lag: 'delivery' };
    return polled.length === 0 ? undefined : { kinds: ['poll'], nodes: polled, untested: UNTESTED };
  }

  /** Runs the workload's final reads with one client, while messages are missing. Returns false if its first read fails. */
  private async consume(node: NodeId): Promise<boolean> {
    const { prober, missing, silent, state } = this;
    const { workload, workloadOptions, spec } = state.test;
    const { kinds } = state.baseline;
    const finale = new Draws(workload.finale(workloadOptions), spec, state.world.nodes, 0);
    let hasRead = false;
    for (let [empty, failures] = [0, 0]; missing.size > 0 || silent.has(node); ) {
      const op = finale.begin(() => true, MAX_DRAWS, 0);
      if (op === undefined) break;
      const completion = await prober.perform(node, op);
      this.isUncertain ||= completion.type === 'info' && kinds.removesMessages(op.f);
      failures = kinds.isServed(op.f, completion) ? 0 : failures + 1;
      // A log is read from its beginning, so occasional failures must not end the round.
      if (failures > (hasRead && completion.type === 'fail' ? MAX_EMPTY_POLLS : 0)) return hasRead;
      hasRead ||= op.f === 'poll';
      const messages = kinds.deliveredBy(op.f, completion);
      empty = op.f === 'poll' && messages.length === 0 ? empty + 1 : 0;
      finale.complete(op, empty > 0 && empty < MAX_EMPTY_POLLS ? { type: 'fail' } : completion);
      for (const set of [missing, this.undelivered]) for (const message of messages) set.delete(message);
      if (messages.some((message) => this.sent.has(message))) silent.delete(node);
    }
    return true;
  }
}
