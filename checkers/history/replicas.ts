import { groupsOf, type RecordedGroup } from '../../histories/group-events.ts';
import type { History } from '../../histories/history.ts';
import { count, list } from './describe.ts';
import { permanentlyKilledNode } from './faulty-nodes.ts';
import { nodeOfOperation } from './final-reads.ts';
import type { Operation } from './operations.ts';

/** Relates the nodes that clients connect to with the nodes that store their data. Without roles, these are the same nodes. */
export class Replicas {
  private readonly groups: readonly RecordedGroup[];
  /** The replicas that were killed permanently, each with an event by which it was dead. */
  private readonly lost = new Map<string, number>();

  constructor(history: History) {
    this.groups = groupsOf(history);
    for (let i = 0; i < history.length; i++) {
      const node = permanentlyKilledNode(history, i);
      if (node === undefined || !this.includes(node) || this.lost.has(node)) continue;
      const end = history.pair[i]!;
      this.lost.set(node, end < 0 || history.value(end) === 'soon' ? history.length : end);
    }
  }

  get hasLosses(): boolean {
    return this.lost.size > 0;
  }

  /** Whether a node stores data itself. */
  includes(node: string | undefined): boolean {
    return this.groupOf(node)?.storesData !== false;
  }

  hasClients(node: string): boolean {
    return this.groupOf(node)?.hasClients !== false;
  }

  /** Whether a node may send successive requests for one key to different replicas. */
  isBalancer(node: string | undefined): boolean {
    return (
      !this.includes(node) && this.groups.some(({ storesData, nodes }) => storesData && nodes.length > 1)
    );
  }

  /** Makes an acknowledged update indeterminate if a lost replica may have had its only copy. */
  doubted(op: Operation): Operation {
    const isAtRisk =
      isAcknowledgedUpdate(op) && (this.lost.has(nodeOfOperation(op)) || this.mayHaveBeenForwarded(op));
    return isAtRisk ? { ...op, outcome: 'info' } : op;
  }

  /** Describes what cannot be checked because the history does not say which replica has served an operation. */
  blindSpots(ops: readonly Operation[]): string[] {
    if (this.groups.length === 0) return [];
    const spots: string[] = [];
    const excused = ops.filter((op) => isAcknowledgedUpdate(op) && this.mayHaveBeenForwarded(op)).length;
    if (excused > 0)
      spots.push(
        `${count(excused, 'acknowledged update')} may have been stored only on ${list([...this.lost.keys()])}, which crashed permanently, so a loss would be excused`,
      );
    if (ops.some(({ node }) => this.isBalancer(node)))
      spots.push(
        'requests went through nodes that store no data, so the final reads may have missed a replica, and an earlier write may win over a later write',
      );
    return spots;
  }

  /** Whether the operation's node may have passed it to a replica of another group that was lost afterwards. */
  private mayHaveBeenForwarded({ node, begin }: Operation): boolean {
    for (const [replica, deadAt] of this.lost)
      if (begin < deadAt && this.groupOf(replica) !== this.groupOf(node)) return true;
    return false;
  }

  private groupOf(node: string | undefined): RecordedGroup | undefined {
    return this.groups.find(({ nodes }) => nodes.includes(node!));
  }
}

function isAcknowledgedUpdate({ f, outcome }: Operation): boolean {
  return f !== 'read' && outcome === 'ok';
}
