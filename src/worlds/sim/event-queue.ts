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

const CANCELLED: Alarm = { wake: null };

/**
 * A priority queue of events, ordered by time and then by insertion. Event fields are stored in parallel typed arrays, indexed by
 * slot, and the binary heap holds slot numbers, so that an event allocates nothing. `pop` copies the first event into the public
 * fields.
 */
export class EventQueue {
  /** The fields from `time` to `order` describe the event that was popped last. */
  time = 0;
  kind = WAKE;
  /** Two operands whose meaning depends on the kind. */
  a = 0;
  b = 0;
  payload: unknown = undefined;
  /** The popped event's sequence number. */
  order = 0;

  size = 0;
  private pushed = 0;
  /** The time to which `advance` last moved the clock. */
  private clockTime = 0;
  private heap = new Int32Array(1024);
  private times = new Float64Array(1024);
  private orders = new Float64Array(1024);
  private kinds = new Uint8Array(1024);
  private operandsA = new Int32Array(1024);
  private operandsB = new Int32Array(1024);
  private readonly payloads: unknown[] = new Array(1024).fill(undefined);
  private freeSlots = Int32Array.from({ length: 1024 }, (_, i) => i);

  /** The sequence number of the most recently pushed event. */
  get newest(): number {
    return this.pushed - 1;
  }

  /** Time of the first event; infinite if there is none. */
  get firstTime(): number {
    return this.size === 0 ? Number.POSITIVE_INFINITY : this.times[this.heap[0]!]!;
  }

  push(time: number, kind: number, a: number, b: number, payload: unknown): void {
    invariant(time >= this.clockTime, 'no event is scheduled in the past', time, this.clockTime);
    if (this.size === this.heap.length) this.grow();
    const slot = this.freeSlots[this.size]!;
    this.times[slot] = time;
    this.orders[slot] = this.pushed++;
    this.kinds[slot] = kind;
    this.operandsA[slot] = a;
    this.operandsB[slot] = b;
    this.payloads[slot] = payload;
    this.siftUp(this.size++, slot);
  }

  /** Removes the first event. Returns false if the queue is empty. */
  pop(): boolean {
    if (this.size === 0) return false;
    const slot = this.heap[0]!;
    this.time = this.times[slot]!;
    this.kind = this.kinds[slot]!;
    this.a = this.operandsA[slot]!;
    this.b = this.operandsB[slot]!;
    this.payload = this.payloads[slot];
    this.order = this.orders[slot]!;
    this.payloads[slot] = undefined;
    this.size--;
    this.freeSlots[this.size] = slot;
    if (this.size > 0) this.siftDown(this.heap[this.size]!);
    invariant(
      this.firstTime >= this.time,
      'the event queue yields its earliest event',
      this.time,
      this.firstTime,
    );
    return true;
  }

  /** Moves the clock from `now` to the time of the popped event, and returns that time. */
  advance(now: number): number {
    invariant(this.time >= now, 'no event turns the clock back', this.time, now);
    this.clockTime = this.time;
    return this.time;
  }

  /**
   * Reschedules each event for which `newTime` returns an earlier time. Events with equal times keep their insertion order.
   */
  hasten(newTime: (kind: number, a: number, b: number) => number | undefined): void {
    const { heap, times, kinds, operandsA, operandsB, size } = this;
    for (let i = 0; i < size; i++) {
      const slot = heap[i]!;
      const time = newTime(kinds[slot]!, operandsA[slot]!, operandsB[slot]!);
      if (time === undefined || times[slot]! <= time) continue;
      invariant(time >= this.clockTime, 'no event is moved into the past', time, this.clockTime);
      times[slot] = time;
    }
    for (let i = (size >> 1) - 1; i >= 0; i--) this.siftDown(heap[i]!, i);
  }

  /** Cancels the events whose kind and operands match. */
  annul(matches: (kind: number, a: number, b: number) => boolean): void {
    const { heap, kinds, operandsA, operandsB, payloads, size } = this;
    for (let i = 0; i < size; i++) {
      const slot = heap[i]!;
      if (!matches(kinds[slot]!, operandsA[slot]!, operandsB[slot]!)) continue;
      kinds[slot] = CALL;
      payloads[slot] = CANCELLED;
    }
  }

  private siftUp(hole: number, slot: number): void {
    const { heap, times, orders } = this;
    const time = times[slot]!;
    let at = hole;
    while (at > 0) {
      const parent = (at - 1) >> 1;
      const parentSlot = heap[parent]!;
      const t = times[parentSlot]!;
      // The slot is the newest event, so on a tie it stays below its parent.
      if (t < time || (t === time && orders[parentSlot]! < orders[slot]!)) break;
      heap[at] = parentSlot;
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
      let childSlot = heap[child]!;
      let t = times[childSlot]!;
      if (child + 1 < size) {
        const right = heap[child + 1]!;
        const rightTime = times[right]!;
        if (rightTime < t || (rightTime === t && orders[right]! < orders[childSlot]!)) {
          child++;
          childSlot = right;
          t = rightTime;
        }
      }
      if (time < t || (time === t && order < orders[childSlot]!)) break;
      heap[at] = childSlot;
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
    this.operandsA = enlarged(this.operandsA, new Int32Array(to));
    this.operandsB = enlarged(this.operandsB, new Int32Array(to));
    this.freeSlots = enlarged(this.freeSlots, new Int32Array(to));
    for (let slot = from; slot < to; slot++) {
      this.freeSlots[slot] = slot;
      this.payloads.push(undefined);
    }
  }
}

function enlarged<A extends { set(from: A): void }>(from: A, to: A): A {
  to.set(from);
  return to;
}
