import type { NodeId } from '../../../core/faults/fault.ts';
import { isLater, NEVER } from '../shared/timestamp.ts';
import { covers, type Vector } from '../shared/vector.ts';
import type { Write } from './messages.ts';

/** Maximum number of writes per origin in one message. */
const BATCH = 100;

/** The state of a replica. It performs no I/O. */
export class Replica {
  /** The applied writes of each origin, in order. */
  private readonly logs = new Map<NodeId, Write[]>();
  /** The winning write of each key. */
  private readonly latest = new Map<string, Write>();
  /** Received writes with missing dependencies. They are not persisted, because gossip sends them again. */
  private heldBack = new Map<string, Write>();
  /** Lamport clock: the highest timestamp among the applied writes. */
  private clock = 0;

  get applied(): Vector {
    return Object.fromEntries([...this.logs].map(([origin, log]) => [origin, log.length]));
  }

  read(key: string): Write | undefined {
    return this.latest.get(key);
  }

  /** Creates this node's next write without applying it. */
  newWrite(origin: NodeId, key: string, value: unknown, dependencies: Vector): Write {
    const ts = { n: this.clock + 1, writer: origin };
    return { key, value, ts, origin, number: this.logOf(origin).length + 1, dependencies };
  }

  /**
   * Receives a write, then applies and returns every write that is now ready. A write waits for its origin's earlier
   * writes and for its dependencies (Lloyd et al. 2011, §4.3; the check is local here, as every replica has all keys).
   */
  receive(write: Write): Write[] {
    this.heldBack.set(`${write.origin}.${write.number}`, write);
    const out: Write[] = [];
    for (let next = this.findReady(); next !== undefined; next = this.findReady()) {
      this.heldBack.delete(`${next.origin}.${next.number}`);
      this.apply(next);
      out.push(next);
    }
    return out;
  }

  /** Makes the write visible. Its dependencies must already be applied. */
  apply(write: Write): void {
    this.logOf(write.origin).push(write);
    this.clock = Math.max(this.clock, write.ts.n);
    // Last writer wins. All replicas pick the same winner, and Lamport timestamps respect causality.
    if (isLater(write.ts, this.latest.get(write.key)?.ts ?? NEVER)) this.latest.set(write.key, write);
  }

  /** All applied writes, in order within each origin. */
  all(): Write[] {
    return [...this.logs.values()].flat();
  }

  /** The oldest writes that a replica with the vector `applied` lacks, up to BATCH per origin. */
  missing(applied: Vector): Write[] {
    return [...this.logs].flatMap(([origin, log]) => {
      const from = applied[origin] ?? 0;
      return log.slice(from, from + BATCH);
    });
  }

  private findReady(): Write | undefined {
    const { applied } = this;
    for (const write of this.heldBack.values()) {
      const { origin, number, dependencies } = write;
      const expected = (applied[origin] ?? 0) + 1;
      if (number < expected) this.heldBack.delete(`${origin}.${number}`);
      else if (number === expected && covers(applied, dependencies)) return write;
    }
    return undefined;
  }

  private logOf(origin: NodeId): Write[] {
    let log = this.logs.get(origin);
    if (log === undefined) this.logs.set(origin, (log = []));
    return log;
  }
}
