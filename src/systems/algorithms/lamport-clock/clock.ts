import type { LogicalClock } from '../shared/event-log.ts';

/** A Lamport clock: a single counter (Lamport 1978). IR1 and IR2 are the paper's implementation rules. */
export class LamportClock implements LogicalClock<number> {
  private time = 0;
  private readonly bugs: ReadonlySet<string>;

  constructor(bugs: ReadonlySet<string>) {
    this.bugs = bugs;
  }

  /** IR1: the counter grows between any two events of a node. */
  local(): number {
    return ++this.time;
  }

  /** IR2 (a): the message carries the timestamp of its send event. */
  send(): number {
    return ++this.time;
  }

  /** IR2 (b): a receive event is later than the node's earlier events and than the send event. */
  receive(stamp: number): number {
    const seen = this.bugs.has('missing-max') ? this.time : Math.max(this.time, stamp);
    this.time = this.bugs.has('no-increment-on-receive') ? seen : seen + 1;
    return this.time;
  }
}
