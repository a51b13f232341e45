import { identity } from '../../../../checkers/history/identity.ts';
import type { Invocation } from '../../../core/world/client.ts';
import { ReplicaReads } from '../../judging/replica-reads.ts';
import type { Shortfall } from './baseline.ts';
import { divergenceTest } from './convergence-rules.ts';
import type { Prober } from './probes.ts';
import type { RunState } from './run-state.ts';

/** How many updates of each kind a node gets at first. */
const UPDATES = 2;

/** Finds replication that has stopped after the run's last update: new updates must show, and the replicas must agree again. */
export class ReplicaProbes {
  private readonly state: RunState;
  private readonly prober: Prober;
  /** The reads of updated data, until the replicas agree on them. */
  private readonly pending = new Map<unknown, Invocation>();
  /** All results of these reads, with those before the updates under another name. */
  private readonly results = new ReplicaReads();
  private hasChanged = false;
  private acknowledged: string | undefined;
  private round = 0;

  constructor(state: RunState, prober: Prober) {
    this.state = state;
    this.prober = prober;
  }

  /** Reads the updated data on every node. Returns nothing once it has changed and the replicas agree. */
  async attempt(): Promise<Shortfall | undefined> {
    const { baseline, liveNodes, finalReads, excuses, test } = this.state;
    const { pending, results } = this;
    if (excuses.gone.size > 0 || divergenceTest(test) === undefined || finalReads.diverging.length > 0)
      return undefined;
    const updates = baseline.standalone.flatMap(([kind, { isInWorkload }]) =>
      isInWorkload && !baseline.kinds.isReadOnly(kind) ? kind : [],
    );
    if (this.round++ === 0) for (const kind of updates) await this.update(kind, UPDATES);
    // Updates may cancel each other, or lose to a timestamp from the future.
    else if (!this.hasChanged) await this.update(updates[this.round % updates.length]!, 1);
    const reads = new ReplicaReads();
    for (const op of pending.values())
      for (const node of liveNodes) {
        const { type, value, node: server = node } = await this.prober.perform(node, op);
        if (type === 'ok') for (const record of [reads, results]) record.note(op, server, value);
      }
    const { diverging, agreeing } = reads;
    // The reads of a user's workload need not show its updates.
    this.hasChanged ||= baseline.kinds.isUserWorkload || results.diverging.length > 0;
    if (!this.hasChanged && agreeing.length > 0 && this.acknowledged !== undefined)
      return { kinds: [this.acknowledged], lag: 'delivery' };
    for (const op of agreeing) pending.delete(idOf(op));
    const keys = diverging.flatMap((op) => baseline.kinds.keysOf(op));
    return diverging[0] && { kinds: [diverging[0].f], ...(keys.length > 0 && { keys }), lag: 'replication' };
  }

  /** Sends updates to every node, each after the reads that will show it. */
  private async update(kind: string, count: number): Promise<void> {
    const { prober, pending } = this;
    const { liveNodes, finalReads } = this.state;
    const { agreeing } = finalReads;
    for (const node of liveNodes.flatMap((live) => Array<string>(count).fill(live))) {
      const op = prober.drawKind(kind);
      const reads = op === undefined ? [] : this.readsOf(op, agreeing);
      if (reads.length === 0) continue;
      for (const read of reads) {
        if (pending.has(idOf(read))) continue;
        pending.set(idOf(read), read);
        const { type, value } = await prober.perform(node, read);
        // Without an earlier result, any later one may be a change.
        if (type === 'ok') this.results.note(read, undefined, value);
        else this.hasChanged = true;
      }
      // Deleting a missing key changes nothing.
      if ((await prober.perform(node, op!)).type === 'ok' && op!.value !== null) this.acknowledged ??= kind;
    }
  }

  /** Chooses the final reads that cover an update. */
  private readsOf(update: Invocation, finalReads: readonly Invocation[]): Invocation[] {
    const { kinds } = this.state.baseline;
    const keys = kinds.keysOf(update);
    return finalReads.flatMap((read) => {
      // The built-in workloads may have moved on to new keys, which they read in the same way.
      if (read.key !== undefined && !kinds.isUserWorkload) return { ...read, key: update.key ?? read.key };
      const subjects = kinds.keysOf(read);
      if (subjects.length > 0 && keys.length > 0 && !kinds.isUserWorkload)
        return keys.map((key) => ({ ...read, value: [['r', key, null]] }));
      return subjects.length === 0 || subjects.some((key) => keys.includes(key)) ? read : [];
    });
  }
}

function idOf({ f, key, value }: Invocation): unknown {
  return identity([f, key, value]);
}
