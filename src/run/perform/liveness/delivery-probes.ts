import type { Position } from '../../../../workloads/shared/log-positions.ts';
import type { NodeId } from '../../../core/faults/fault.ts';
import { claimsLinearizability } from '../../../core/world/claims-linearizability.ts';
import type { Invocation } from '../../../core/world/client.ts';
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

/** After an incomplete batch, this many complete batches show that no partition is stuck. As many incomplete batches end the test. */
const MAX_BATCHES = 6;

/** A batch whose messages may have been removed is replaced after this many rounds. */
const UNCERTAIN_ROUNDS = 8;

/** This ends the wait for a log that keeps growing by itself. */
const MAX_RESTARTS = 1_000;

const MAYBE_REMOVED = 'operations with an unknown result may have removed them';
const UNTESTED = 'so the delivery of new messages was not tested';
const ON_EVERY_NODE = 'but only on a node that may not have to deliver them';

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
  /** For each node, the logs whose new message it has not returned, each with whether it still returns older messages. */
  private readonly unseen = new Map<NodeId, Map<unknown, boolean>>();
  /** The nodes that have returned a new message. */
  private readonly delivering = new Set<NodeId>();
  /** For each node, the number of rounds in a row in which a read has failed. */
  private readonly failedRounds = new Map<NodeId, number>();
  /** Whether a dequeue with an unknown result may have overlapped the current batch. */
  private hasUnknownDequeue = false;
  /** How far each node's logs have been polled, so that a failure does not start them over. */
  private readonly offsets = new Map<NodeId, Position>();
  /** Grows when a message arrives or an offset advances. */
  private progress = 0;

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
    const isQueue = kinds.functions.some((f) => kinds.removesMessages(f));
    let [complete, incomplete] = [0, 0];
    do {
      yield this.newBatch(kind, isQueue && complete + incomplete < UNCERTAIN_BATCHES);
      yield* this.arrivals(kind);
      if (this.missing.size === 0) complete++;
      else incomplete++;
    } while (this.undelivered.size > 0 && Math.max(complete, incomplete) < MAX_BATCHES);
    if (this.missing.size > 0)
      yield async () =>
        (await this.receive(kind)) && { kinds: [kind], lag: 'delivery', excuse: MAYBE_REMOVED };
    else if (isQueue) for (const node of this.state.liveNodes) yield* this.consumerStages(kind, node);
  }

  /** Finds a node that keeps reporting an empty queue, while only it is asked. */
  private *consumerStages(kind: string, node: NodeId): Iterable<Round> {
    const duty = this.state.deliveries.dutyOf(node, undefined);
    if (duty === undefined || this.delivering.has(node)) return;
    // A node of a weaker queue may have handed over all its partitions.
    const isShared = claimsLinearizability(this.state.test.workloadOptions.guarantees);
    yield this.newBatch(kind, false);
    let [rounds, hasServed] = [0, false];
    yield async () => {
      hasServed = (await this.consume(node)) || hasServed;
      if (this.delivering.has(node) || this.missing.size === 0) return undefined;
      // A former leader may reject all dequeues.
      if (++rounds >= UNCERTAIN_ROUNDS && !hasServed && duty !== 'certain') return undefined;
      const isSure = isShared && duty === 'certain' && !this.isUncertain && this.missing.size >= BATCH_SIZE;
      return { kinds: [kind], nodes: [node], lag: 'delivery', ...(!isSure && { doubt: ON_EVERY_NODE }) };
    };
  }

  /** Whether dequeues with an unknown result can account for all messages that have not arrived. */
  private get isUncertain(): boolean {
    return this.hasUnknownDequeue && this.undelivered.size <= this.state.deliveries.possiblyRemoved;
  }

  private newBatch(kind: string, hasUnknownDequeue: boolean): Round {
    this.sent.clear();
    this.missing.clear();
    this.hasUnknownDequeue = hasUnknownDequeue;
    const unused = new Set(this.state.liveNodes);
    return () => this.sendToNodes(kind, unused);
  }

  /** The stages for logs. They need working sessions, because a client of a log sends only after it has subscribed. */
  *logStages(): Iterable<Round> {
    const { kind, logs } = this.producer ?? {};
    const unsent = new Set(logs?.slice(0, MAX_LOGS));
    if (kind === undefined || unsent.size === 0) return;
    yield () => this.sendToLogs(kind, unsent);
    if (this.sent.size === 0) return;
    for (const node of this.state.liveNodes)
      this.unseen.set(node, new Map([...this.sent.values()].map((log) => [log, false])));
    yield* this.arrivals(kind);
  }

  /** Waits for the current batch. The bound starts again whenever a message arrives, since a slow system is not stuck. */
  private *arrivals(kind: string): Iterable<Round> {
    for (let [restarts, isPending] = [0, true]; isPending; restarts++) {
      const before = this.progress;
      let round = 0;
      yield async () => {
        const shortfall = (await this.receive(kind)) ?? this.silenceOf(kind);
        isPending = shortfall !== undefined && this.progress > before && restarts < MAX_RESTARTS;
        if (isPending || (++round >= UNCERTAIN_ROUNDS && this.isUncertain)) return undefined;
        return shortfall && this.isUncertain ? { ...shortfall, isTentative: true } : shortfall;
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
    const nodes = this.state.liveNodes;
    const before = this.sent.size;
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
    if (unused.size === 0 && this.sent.size >= BATCH_SIZE) return undefined;
    // This makes room in a bounded queue.
    if (this.sent.size === before) await this.receive(kind);
    return { kinds: [kind], ...(unused.size > 0 && { nodes: [...unused] }), doubt: UNTESTED };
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
    return { kinds: [kind], keys: [...unsent], doubt: UNTESTED };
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
    const silent = [...this.unseen].flatMap(([node, logs]) =>
      [...logs].flatMap(([log, hasOlder]) => {
        const duty = hasOlder ? 'certain' : this.state.deliveries.dutyOf(node, log);
        const isSure = duty === 'certain' && this.failedRounds.get(node)! < UNCERTAIN_ROUNDS;
        return duty !== undefined && this.prober.hasServed(node, 'poll') ? { node, log, isSure } : [];
      }),
    );
    const first = silent.find(({ isSure }) => isSure) ?? silent[0];
    return (
      first && {
        kinds: [kind],
        nodes: [first.node],
        keys: [first.log],
        lag: 'delivery',
        isTentative: this.failedRounds.get(first.node)! > 0,
        ...(!first.isSure && { doubt: ON_EVERY_NODE }),
      }
    );
  }

  /** Runs the workload's final reads with one client, while messages are missing. Returns false if its first read fails. */
  private async consume(node: NodeId): Promise<boolean> {
    const { prober, missing, state } = this;
    const unseen = this.unseen.get(node);
    const { workload, workloadOptions, spec } = state.test;
    const { kinds } = state.baseline;
    const finale = new Draws(workload.finale(workloadOptions), spec, workloadOptions.nodes, 0);
    let hasRead = false;
    for (let empty = 0; missing.size > 0 || unseen?.size; ) {
      const op = finale.begin(() => true, MAX_DRAWS, 0);
      if (op === undefined) break;
      const isPoll = op.f === 'poll';
      const completion = await prober.perform(node, isPoll ? this.resumed(node, op) : op);
      this.hasUnknownDequeue ||= completion.type === 'info' && kinds.removesMessages(op.f);
      if (!kinds.isServed(op.f, completion)) return hasRead;
      hasRead ||= isPoll || kinds.removesMessages(op.f);
      const messages = kinds.deliveredBy(op.f, completion);
      empty = isPoll && messages.length === 0 ? empty + 1 : 0;
      finale.complete(op, empty > 0 && empty < MAX_EMPTY_POLLS ? { type: 'fail' } : completion);
      for (const log of kinds.logsDeliveredBy(op.f, completion)) if (unseen?.has(log)) unseen.set(log, true);
      for (const message of messages) this.noteArrival(node, message);
    }
    return true;
  }

  /** Makes a poll skip the messages that the node has already returned. */
  private resumed(node: NodeId, poll: Invocation): Invocation {
    const offsets = { ...this.offsets.get(node) };
    for (const [log, offset] of Object.entries((poll.value as [string, Position][])[0]![1])) {
      if (offset > (offsets[log] ?? 0)) this.progress++;
      offsets[log] = Math.max(offset, offsets[log] ?? 0);
    }
    this.offsets.set(node, offsets);
    return { ...poll, value: [['poll', offsets]] };
  }

  private noteArrival(node: NodeId, message: string): void {
    this.missing.delete(message);
    if (this.sent.has(message)) this.unseen.get(node)?.delete(this.sent.get(message));
    if (!this.undelivered.delete(message)) return;
    this.delivering.add(node);
    this.progress++;
  }
}
