import type { NodeId } from '../../../core/faults/fault.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { NodeContext, RequestId } from '../../../core/world/node-program.ts';
import { propose } from '../shared/multi-paxos/leader.ts';
import type { Message as PaxosMessage } from '../shared/multi-paxos/messages.ts';
import type { Leadership } from '../shared/multi-paxos/node.ts';
import { MultiPaxosProgram } from '../shared/multi-paxos/program.ts';
import type { OutputCommit } from '../shared/output-commit.ts';
import type { GroupContext } from './context.ts';
import { Coordinator } from './coordinator.ts';
import { Locks } from './locks.ts';
import type { Entry, Group, GroupMessage, Outcome, Part, Query, Reply, Txn } from './messages.ts';
import { Replica } from './replica.ts';

/** A replica of one group. As leader it also locks, prepares and coordinates (Corbett et al. 2012, §4.2.1). */
export class GroupProgram extends MultiPaxosProgram {
  readonly replica: Replica;
  readonly group: Group;
  readonly locks = new Locks();
  readonly surroundings: GroupContext;
  private readonly coordinator: Coordinator;
  private readonly context: NodeContext<PaxosMessage>;
  /** The Paxos leadership that `watchLeadership` last saw. `ready` is set once all entries of earlier leaders are applied. */
  private leadership: Leadership | null = null;
  private ready = false;
  /** The greatest timestamp that this leader has assigned. */
  private lastAssigned: Nanos = 0;
  private proposalCount = 0;
  /** The names of the entries in flight, to avoid proposing one twice. */
  private readonly inFlight = new Set<string>();
  /** When each transaction last requested a lock, in monotonic time. */
  private readonly lastActiveAt = new Map<Txn, Nanos>();

  constructor(context: NodeContext<PaxosMessage>, group: Group, surroundings: GroupContext) {
    const { settings, initialValues } = surroundings;
    const replica = new Replica(group, initialValues, (entry) => this.onApplied(entry));
    super(context, { settings, bugs: new Set(), machine: replica });
    this.replica = replica;
    this.group = group;
    this.context = context;
    this.surroundings = surroundings;
    this.coordinator = new Coordinator(this);
  }

  override onStart(): void {
    super.onStart();
    this.scheduleMaintenance();
  }

  override onMessage(from: NodeId, message: PaxosMessage | GroupMessage): void {
    if (!('group' in message)) super.onMessage(from, message);
    else if (message.group !== this.group || message.type === 'shown') this.surroundings.deliver(message);
    else if (this.leading) this.onGroupMessage(message);
    this.watchLeadership();
  }

  override onTimer(name: string): void {
    if (name === 'look') this.maintain();
    else if (name.startsWith('wait ')) this.coordinator.onCommitWaitTimer(name.slice('wait '.length));
    else super.onTimer(name);
    this.watchLeadership();
  }

  /** Handles a client's lock, commit or release request, which only the leader can serve. */
  onTransaction(request: RequestId, query: Exclude<Query, { type: 'snapshot' }>): void {
    this.watchLeadership();
    if (!this.leading) this.reply(request, { type: 'not-leader', leader: this.node.leader });
    else if (query.type === 'lock') this.lock(request, query);
    else if (query.type === 'commit') this.coordinator.begin(request, query.txn, query.parts);
    // A client cannot release a transaction that is already committing.
    else if (!this.locks.isCommitting(query.txn)) this.free(query.txn);
  }

  isInFlight(name: string): boolean {
    return this.inFlight.has(name);
  }

  get monotonic(): Nanos {
    return this.context.monotonic();
  }

  /** Assigns a timestamp of at least `atLeast`, later than all earlier ones (§4.1.2: monotonicity). */
  assign(atLeast: Nanos): Nanos {
    this.lastAssigned = Math.max(this.lastAssigned + 1, this.replica.last + 1, atLeast);
    return this.lastAssigned;
  }

  /** Proposes a log entry, unless an entry with the same `name` is in flight. */
  propose(name: string, entry: Entry): void {
    if (this.inFlight.has(name) || !this.leading) return;
    this.inFlight.add(name);
    const { round } = this.leadership!.ballot;
    const client = `${this.context.id}/${round}/${++this.proposalCount}`;
    const operation = { f: entry.f, key: null, value: entry };
    propose(this.node, { type: 'command', client, sequence: 1, operation }, null);
  }

  /** Sends a message to a group's leader, by sending it to every node once this node's records are durable. */
  sendToLeader(message: GroupMessage): void {
    const output = this.node.output as unknown as OutputCommit<GroupMessage>;
    for (const node of [...this.context.peers, this.context.id]) output.send(node, message);
  }

  /** Sends a message to this node once its records are durable. */
  sendToSelf(message: GroupMessage): void {
    (this.node.output as unknown as OutputCommit<GroupMessage>).send(this.context.id, message);
  }

  reply(request: RequestId, reply: Reply): void {
    this.node.output.reply(request, reply);
  }

  setCommitWaitTimer(txn: Txn, delay: Nanos): void {
    this.context.setTimer(`wait ${txn}`, delay);
  }

  /** Whether the transaction still has the locks that it needs for this part. */
  holds(txn: Txn, { reads, writes }: Part): boolean {
    return (
      reads.every((key) => this.locks.holds(txn, key, false)) &&
      writes.every(([key]) => this.locks.holds(txn, key, true))
    );
  }

  free(txn: Txn): void {
    this.lastActiveAt.delete(txn);
    this.locks.release(txn);
  }

  /** Whether this node leads and is ready. It checks the Paxos state, since the current event may have deposed it. */
  private get leading(): boolean {
    return this.ready && this.node.leadership === this.leadership;
  }

  /** Locks and reads a key. Under two-phase locking, the lock is held until the transaction has taken effect. */
  private lock(request: RequestId, { txn, age, key, exclusive }: Extract<Query, { type: 'lock' }>): void {
    const priority = age ?? `${this.surroundings.time.latest()} ${txn}`;
    this.lastActiveAt.set(txn, this.monotonic);
    const granted = (ok: boolean): void => {
      const value = this.replica.read(key);
      this.reply(request, ok ? { type: 'locked', value, age: priority } : { type: 'aborted' });
    };
    this.locks.request({ txn, age: priority, key, exclusive, granted });
  }

  private onGroupMessage(message: GroupMessage): void {
    switch (message.type) {
      case 'ask-prepare':
        this.prepare(message.txn, message.part, message.by);
        break;
      case 'outcome':
        this.onOutcome(message.txn, message.outcome, message.by);
        break;
      case 'prepared':
        this.coordinator.onPrepared(message.txn, message.by, message.ts);
        break;
      case 'finished':
        this.coordinator.onFinished(message.txn, message.by);
        break;
      case 'inquiry':
        this.coordinator.onInquiry(message.txn, message.by);
        break;
      case 'advance':
        // Log a tick, which guarantees that all future entries are later than `ts`. §4.2.4 does this without an entry.
        if (this.lastAssigned < message.ts) this.tick(message.ts);
        break;
    }
  }

  private tick(ts: Nanos): void {
    this.propose(`tick ${ts}`, { f: 'tick', ts: this.assign(ts) });
  }

  /** As a participant: prepares the transaction if it still holds its locks, and otherwise votes no (§4.2.1). */
  private prepare(txn: Txn, part: Part, coordinator: Group): void {
    const open = this.replica.open.get(txn);
    const name = `prepare ${txn}`;
    if (open !== undefined) {
      this.sendToLeader({ type: 'prepared', group: coordinator, txn, by: this.group, ts: open.ts });
    } else if (this.inFlight.has(name)) {
      return;
    } else if (!this.replica.finished.has(txn) && this.holds(txn, part)) {
      this.locks.markCommitting(txn);
      const ts = this.assign(this.surroundings.time.latest());
      this.propose(name, { f: 'prepare', txn, part, coordinator, ts });
    } else {
      this.sendToLeader({ type: 'prepared', group: coordinator, txn, by: this.group, ts: null });
    }
  }

  /**
   * As a participant: applies the outcome, and acknowledges it only once it is in the log. A deposed leader may know
   * nothing of the transaction, but it cannot get an entry chosen, so it never acknowledges wrongly.
   */
  private onOutcome(txn: Txn, outcome: Outcome, coordinator: Group): void {
    if (this.replica.finished.has(txn))
      this.sendToLeader({ type: 'finished', group: coordinator, txn, by: this.group });
    else this.propose(`finish ${txn}`, { f: 'finish', txn, outcome });
  }

  /** Called on every replica after an entry is applied. Only the leader goes on to the next protocol step. */
  private onApplied(entry: Entry): void {
    this.surroundings.applied();
    if (!this.leading) return;
    if ('txn' in entry) this.inFlight.delete(`${entry.f} ${entry.txn}`);
    if (entry.f === 'prepare') {
      const { coordinator: group, txn, ts } = entry;
      this.sendToLeader({ type: 'prepared', group, txn, by: this.group, ts });
    } else if (entry.f === 'decide') {
      this.coordinator.onDecided(entry.txn);
    } else if (entry.f === 'finish') {
      this.free(entry.txn);
      this.coordinator.onEffect(entry.txn);
    }
  }

  /** Tracks leadership. Drops all locks when it changes, and starts serving once all earlier entries are applied. */
  private watchLeadership(): void {
    const { leadership, applied } = this.node;
    if (leadership !== this.leadership) {
      this.leadership = leadership;
      this.ready = false;
      this.inFlight.clear();
      this.lastActiveAt.clear();
      this.locks.clear();
      this.coordinator.resign();
    }
    if (this.ready || leadership === null || applied < leadership.firstFree - 1) return;
    this.ready = true;
    this.lastAssigned = this.replica.last;
    // Transactions that an earlier leader prepared still hold their locks, which are rebuilt from the log (§4.2.1).
    if (!this.surroundings.bugs.has('locks-not-restored'))
      for (const [txn, { part }] of this.replica.open)
        if (part !== null) this.locks.restore(txn, locksOf(part));
    this.maintain();
  }

  /** Periodic work: releases the locks of idle transactions, and resumes unfinished commits. */
  private maintain(): void {
    this.scheduleMaintenance();
    if (!this.leading) return;
    const { settings } = this.surroundings;
    for (const txn of this.locks.active())
      if (this.monotonic - (this.lastActiveAt.get(txn) ?? 0) > settings.idle) this.free(txn);
    for (const [txn, { coordinator }] of this.replica.open)
      if (coordinator !== this.group)
        this.sendToLeader({ type: 'inquiry', group: coordinator, txn, by: this.group });
    this.coordinator.maintain();
  }

  private scheduleMaintenance(): void {
    this.context.setTimer('look', this.surroundings.settings.resend);
  }
}

function* locksOf({ reads, writes }: Part): Iterable<readonly [key: string, exclusive: boolean]> {
  for (const key of reads) yield [key, false];
  for (const [key] of writes) yield [key, true];
}
