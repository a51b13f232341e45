import type { LogicalClock } from '../shared/event-log.ts';

/** A vector timestamp: the number of known events of each node, by node index. */
export type VectorStamp = readonly number[];

/** A vector clock: one counter per node (Mattern 1989; Fidge 1988). */
export class VectorClock implements LogicalClock<VectorStamp> {
  private readonly time: number[];
  private readonly ownIndex: number;
  private readonly bugs: ReadonlySet<string>;

  /** Creates the clock of the node with index `ownIndex`, in a cluster of `nodeCount` nodes. */
  constructor(ownIndex: number, nodeCount: number, bugs: ReadonlySet<string>) {
    this.time = new Array(nodeCount).fill(0);
    this.ownIndex = ownIndex;
    this.bugs = bugs;
  }

  local(): VectorStamp {
    return this.tick();
  }

  send(): VectorStamp {
    return this.tick();
  }

  /** Takes the component-wise maximum with the message's timestamp, then counts the receipt (Mattern 1989, section 4). */
  receive(stamp: VectorStamp): VectorStamp {
    stamp.forEach((count, node) => {
      const overwrites = this.bugs.has('merge-overwrites') && node !== this.ownIndex;
      this.time[node] = overwrites ? count : Math.max(this.time[node]!, count);
    });
    return this.bugs.has('own-entry-not-incremented') ? this.time.slice() : this.tick();
  }

  private tick(): VectorStamp {
    this.time[this.ownIndex]!++;
    return this.time.slice();
  }
}
