import { invariant } from '../../core/faults/invariant.ts';

/** A scheduled callback. Set `wake` to null to cancel it. */
export interface Alarm {
  wake: (() => void) | null;
}

// Event kinds, which `Simulation.step` handles, and the meaning of their operands `a` and `b`.

/** Arrival of a message at node `a` from node `b`. */
export const DELIVER = 0;
/** Arrival of a request at node `a` from client `b`. */
export const REQUEST = 1;
/** Arrival of a response at client `a` from node `b`. */
export const ANSWER = 2;
/** Timer of node `a`; `b` is the timer's version. */
export const TIMER = 3;
/** End of a disk sync of node `a`. */
export const SYNCED = 4;
/** A callback outside the machines, which may settle JavaScript promises. */
export const WAKE = 5;
/** A callback within a machine, which settles none of the simulator's promises. */
export const CALL = 6;

const NOTHING: Alarm = { wake: null };

/**
 * The future events, ordered by time and then by insertion. It is a binary heap of slots in typed arrays, so that an event costs no
 * allocation. `pop` copies the first event into the public fields.
 */
export class EventQueue {
  /** The popped event. */
  time = 0;
  kind = WAKE;
  /** Two operands whose meaning depends on the kind. */
  a = 0;
  b = 0;
  payload: unknown = undefined;
  /** The popped event's sequence number. */
  order = 0;

  size = 0;
  /** Disables the assertions that time never goes backwards (`Semantics.pastEvents`). */
  allowsPast = false;
  private pushed = 0;
  /** The time to which `advance` last moved the clock. */
  private present = 0;
  private heap = new Int32Array(1024);
  private times = new Float64Array(1024);
  private orders = new Float64Array(1024);
  private kinds = new Uint8Array(1024);
  private as = new Int32Array(1024);
  private bs = new Int32Array(1024);
  private readonly payloads: unknown[] = new Array(1024).fill(undefined);
  private free = Int32Array.from({ length: 1024 }, (_, i) => i);

  /** The sequence number of the most recently pushed event. */
  get newest(): number {
    return this.pushed - 1;
  }

  /** Time of the first event; infinite if there is none. */
  get firstTime(): number {
    return this.size === 0 ? Number.POSITIVE_INFINITY : this.times[this.heap[0]!]!;
  }

  push(time: number, kind: number, a: number, b: number, payload: unknown): void {
    invariant(
      time >= this.present || this.allowsPast,
      'no event is scheduled in the past',
      time,
      this.present,
    );
    if (this.size === this.heap.length) this.grow();
    const slot = this.free[this.size]!;
    this.times[slot] = time;
    this.orders[slot] = this.pushed++;
    this.kinds[slot] = kind;
    this.as[slot] = a;
    this.bs[slot] = b;
    this.payloads[slot] = payload;
    this.siftUp(this.size++, slot);
  }

  /** Removes the first event. Returns false if the queue is empty. */
  pop(): boolean {
    if (this.size === 0) return false;
    const slot = this.heap[0]!;
    this.time = this.times[slot]!;
    this.kind = this.kinds[slot]!;
    this.a = this.as[slot]!;
    this.b = this.bs[slot]!;
    this.payload = this.payloads[slot];
    this.order = this.orders[slot]!;
    this.payloads[slot] = undefined;
    this.size--;
    this.free[this.size] = slot;
    if (this.size > 0) this.siftDown(this.heap[this.size]!);
    invariant(
      this.firstTime >= this.time,
      'the event queue yields its earliest event',
      this.time,
      this.firstTime,
    );
    return true;
  }

  /** Returns the time of the popped event, to which the clock moves from `now`. */
  advance(now: number): number {
    invariant(this.time >= now || this.allowsPast, 'no event turns the clock back', this.time, now);
    this.present = this.time;
    return this.time;
  }

  /**
   * Reschedules each event for which `newTime` returns an earlier time. Events with equal times keep their insertion order.
   */
  hasten(newTime: (kind: number, a: number, b: number) => number | undefined): void {
    const { heap, times, kinds, as, bs, size } = this;
    for (let i = 0; i < size; i++) {
      const slot = heap[i]!;
      const time = newTime(kinds[slot]!, as[slot]!, bs[slot]!);
      if (time === undefined || times[slot]! <= time) continue;
      invariant(
        time >= this.present || this.allowsPast,
        'no event is moved into the past',
        time,
        this.present,
      );
      times[slot] = time;
    }
    for (let i = (size >> 1) - 1; i >= 0; i--) this.siftDown(heap[i]!, i);
  }

  /** Cancels the events whose kind and operands match. */
  annul(matches: (kind: number, a: number, b: number) => boolean): void {
    const { heap, kinds, as, bs, payloads, size } = this;
    for (let i = 0; i < size; i++) {
      const slot = heap[i]!;
      if (!matches(kinds[slot]!, as[slot]!, bs[slot]!)) continue;
      kinds[slot] = CALL;
      payloads[slot] = NOTHING;
    }
  }

  private siftUp(hole: number, slot: number): void {
    const { heap, times, orders } = this;
    const time = times[slot]!;
    let at = hole;
    while (at > 0) {
      const parent = (at - 1) >> 1;
      const above = heap[parent]!;
      const t = times[above]!;
      // The slot is the newest event, so on a tie it stays below its parent.
      if (t < time || (t === time && orders[above]! < orders[slot]!)) break;
      heap[at] = above;
      at = parent;
    }
    heap[at] = slot;
  }

  private siftDown(slot: number, hole = 0): void {
    const { heap, times, orders, size } = this;
    const time = times[slot]!;
    const order = orders[slot]!;
    let at = hole;
    for (;;) {
      let child = 2 * at + 1;
      if (child >= size) break;
      let below = heap[child]!;
      let t = times[below]!;
      if (child + 1 < size) {
        const right = heap[child + 1]!;
        const tr = times[right]!;
        if (tr < t || (tr === t && orders[right]! < orders[below]!)) {
          child++;
          below = right;
          t = tr;
        }
      }
      if (time < t || (time === t && order < orders[below]!)) break;
      heap[at] = below;
      at = child;
    }
    heap[at] = slot;
  }

  private grow(): void {
    const from = this.heap.length;
    const to = from * 2;
    this.heap = enlarged(this.heap, new Int32Array(to));
    this.times = enlarged(this.times, new Float64Array(to));
    this.orders = enlarged(this.orders, new Float64Array(to));
    this.kinds = enlarged(this.kinds, new Uint8Array(to));
    this.as = enlarged(this.as, new Int32Array(to));
    this.bs = enlarged(this.bs, new Int32Array(to));
    this.free = enlarged(this.free, new Int32Array(to));
    for (let slot = from; slot < to; slot++) {
      this.free[slot] = slot;
      this.payloads.push(undefined);
    }
  }
}

function enlarged<A extends { set(from: A): void }>(from: A, to: A): A {
  to.set(from);
  return to;
}
