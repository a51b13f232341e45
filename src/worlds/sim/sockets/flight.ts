import { invariant } from '../../../core/faults/invariant.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { Alarm } from '../event-queue.ts';
import type { PacketTransport } from './packet-transport.ts';
import { DATA, type Segment } from './segment.ts';

/** The segments in flight in one direction of a connection. They arrive in order, and simultaneous arrivals share one event. */
export class Flight {
  /** The number of payload bytes in flight. */
  bytes = 0;
  private readonly wires: PacketTransport;
  private readonly onArrival: () => void;
  private segments: Segment[] = [];
  private lastArrival: Nanos = 0;
  private alarm: Alarm | null = null;

  /** `onArrival` is called when a segment has arrived. It must consume segments with `next`, and then call `wait`. */
  constructor(wires: PacketTransport, onArrival: () => void) {
    this.wires = wires;
    this.onArrival = onArrival;
  }

  /** Delays an arrival time so that the segment does not overtake earlier segments. */
  inOrder(at: Nanos): Nanos {
    return Math.max(at, this.lastArrival);
  }

  add(segment: Segment): void {
    invariant(segment.at >= this.lastArrival, 'TCP segments arrive in order', segment.at, this.lastArrival);
    this.segments.push(segment);
    this.lastArrival = segment.at;
    if (segment.kind === DATA) this.bytes += segment.bytes.length;
    this.wait();
  }

  /** Removes and returns the next segment that has arrived, or null. */
  next(): Segment | null {
    const [first] = this.segments;
    if (first === undefined || first.at > this.wires.now) return null;
    this.segments.shift();
    if (first.kind === DATA) this.bytes -= first.bytes.length;
    invariant(
      this.segments.length > 0 || this.bytes === 0,
      'bytes in flight belong to a segment',
      this.bytes,
    );
    return first;
  }

  /** Schedules the arrival event of the first segment, unless it is already scheduled. */
  wait(): void {
    const [first] = this.segments;
    if (first !== undefined) this.alarm ??= this.wires.at(first.at, this.onAlarm);
  }

  /** Makes all segments arrive no later than `by`. */
  hasten(by: Nanos): void {
    for (const segment of this.segments) segment.at = Math.min(segment.at, by);
    this.lastArrival = Math.min(this.lastArrival, by);
    this.cancel();
    this.wait();
  }

  /** Removes and returns all segments. */
  drop(): readonly Segment[] {
    const { segments } = this;
    this.segments = [];
    this.bytes = 0;
    this.cancel();
    return segments;
  }

  private readonly onAlarm = (): void => {
    this.alarm = null;
    this.onArrival();
  };

  private cancel(): void {
    if (this.alarm !== null) this.alarm.wake = null;
    this.alarm = null;
  }
}
