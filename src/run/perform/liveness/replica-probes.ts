import { identity } from '../../../../checkers/history/identity.ts';
import type { Key } from '../../../../histories/op.ts';
import { transactionsReading } from '../../../../workloads/shared/active-keys.ts';
import type { NodeId } from '../../../core/faults/fault.ts';
import type { Invocation } from '../../../core/world/client.ts';
import { ReplicaReads } from '../../judging/replica-reads.ts';
import type { Shortfall } from './baseline.ts';
import { divergenceTest } from './convergence-rules.ts';
import type { Prober, Round } from './probes.ts';
import type { RunState } from './run-state.ts';

/** How many updates of each kind a node gets at first. */
const UPDATES = 2;

const UNTESTED = 'so the replication of new updates was not tested';

/** A read of updated data. */
interface Watched {
  readonly op: Invocation;
  /** Each node's latest result since the update. */
  readonly results: ReplicaReads;
  /** The replicas that have not served it since the update. */
  readonly unread: Set<NodeId>;
}

/** Finds replication that has stopped after the run's last update: new updates must show, and the replicas must agree again. */
export class ReplicaProbes {
  private readonly state: RunState;
  private readonly prober: Prober;
  private readonly finalReads: readonly Invocation[];
  private readonly updates: readonly string[];
  private readonly watched = new Map<unknown, Watched>();
  /** The results of all watched reads. A result from before the updates has no node. */
  private readonly changes = new ReplicaReads();
  private acknowledged: string | undefined;

  constructor(state: RunState, prober: Prober) {
    const { baseline } = state;
    this.state = state;
    this.prober = prober;
    this.finalReads = state.finalReads.agreeing;
    this.updates = baseline.standalone.flatMap(([kind, { isInWorkload }]) =>
      isInWorkload && !baseline.kinds.isReadOnly(kind) ? kind : [],
    );
  }

  *stages(): Iterable<Round> {
    const { baseline, liveNodes, finalReads, excuses, test } = this.state;
    if (excuses.gone.size > 0 || divergenceTest(test) === undefined || finalReads.diverging.length > 0)
      return;
    for (const kind of this.updates) {
      const nodes = new Set(liveNodes);
      yield () => this.updateEach(nodes, kind);
    }
    let round = 0;
    // The reads of a user's workload need not show its updates.
    if (!baseline.kinds.isUserWorkload && this.acknowledged !== undefined)
      yield () => this.awaitChange(round++);
    yield () => this.awaitAgreement();
  }

  /** Sends updates to `nodes`, and keeps only those that have failed although they serve such updates. */
  private async updateEach(nodes: Set<NodeId>, kind: string): Promise<Shortfall | undefined> {
    const { working } = this.state.baseline.services.get(kind)!;
    for (const node of [...nodes])
      for (let i = 0; i < UPDATES; i++)
        if ((await this.update(node, kind)) || !working.has(node)) nodes.delete(node);
    return nodes.size === 0 ? undefined : { kinds: [kind], nodes: [...nodes], doubt: UNTESTED };
  }

  private async awaitChange(round: number): Promise<Shortfall | undefined> {
    const { updates, state } = this;
    // Updates may cancel each other, or lose to a timestamp from the future.
    if (round > 0)
      for (const node of state.liveNodes) await this.update(node, updates[round % updates.length]!);
    for (const read of this.watched.values()) await this.readEverywhere(read);
    return this.changes.diverging.length > 0 ? undefined : { kinds: [this.acknowledged!], lag: 'delivery' };
  }

  private async awaitAgreement(): Promise<Shortfall | undefined> {
    const { kinds } = this.state.baseline;
    const reads = [...this.watched.values()];
    for (const read of reads)
      if (read.unread.size > 0 || read.results.agreeing.length === 0) await this.readEverywhere(read);
    const diverging = reads.flatMap(({ results }) => results.diverging);
    const keys = diverging.flatMap((op) => kinds.keysOf(op));
    if (diverging[0])
      return { kinds: [diverging[0].f], ...(keys.length > 0 && { keys }), lag: 'replication' };
    const failed = reads.find(({ unread }) => unread.size > 0);
    return failed && { kinds: [failed.op.f], nodes: [...failed.unread], doubt: UNTESTED };
  }

  private async readEverywhere({ op, results, unread }: Watched): Promise<void> {
    for (const node of this.state.liveNodes) {
      const { type, value, node: server = node } = await this.prober.perform(node, op);
      if (type !== 'ok') continue;
      unread.delete(node);
      for (const record of [results, this.changes]) record.note(op, server, value);
    }
  }

  /** Sends an update, after the reads that will show it. Returns false if an operation fails. */
  private async update(node: NodeId, kind: string): Promise<boolean> {
    const op = this.prober.drawKind(kind);
    const reads = op === undefined ? [] : this.readsOf(op);
    if (op === undefined || reads.length === 0) return true;
    for (const read of reads) if (!(await this.watch(read))) return false;
    const completion = await this.prober.perform(node, op);
    // Deleting a missing key changes nothing.
    if (completion.type === 'ok' && op.value !== null) this.acknowledged ??= kind;
    return this.state.baseline.kinds.isServed(op.f, completion);
  }

  /** Discards the earlier results of a read. Returns false if its result before the first update cannot be read. */
  private async watch(op: Invocation): Promise<boolean> {
    const { liveNodes, finalReads } = this.state;
    const id = identity([op.f, op.key, op.value]);
    if (!this.watched.has(id) && !(await this.readAnywhere(op))) return false;
    const unread = new Set(liveNodes.filter((node) => finalReads.isReplica(node, op)));
    this.watched.set(id, { op, results: new ReplicaReads(), unread });
    return true;
  }

  private async readAnywhere(op: Invocation): Promise<boolean> {
    for (const node of this.state.liveNodes) {
      const { type, value } = await this.prober.perform(node, op);
      if (type !== 'ok') continue;
      this.changes.note(op, undefined, value);
      return true;
    }
    return false;
  }

  /** Chooses the final reads that cover an update. */
  private readsOf(update: Invocation): Invocation[] {
    const { kinds } = this.state.baseline;
    const keys = kinds.keysOf(update);
    return this.finalReads.flatMap((read) => {
      // The built-in workloads may have moved on to new keys, which they read in the same way.
      if (read.key !== undefined && !kinds.isUserWorkload) return { ...read, key: update.key ?? read.key };
      const subjects = kinds.keysOf(read);
      if (subjects.length > 0 && keys.length > 0 && !kinds.isUserWorkload)
        return keys.flatMap((key) => transactionsReading([key as Key]) as Invocation[]);
      return subjects.length === 0 || subjects.some((key) => keys.includes(key)) ? read : [];
    });
  }
}
