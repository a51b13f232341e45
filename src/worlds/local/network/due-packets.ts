/** A packet in flight. */
export interface DuePacket {
  /** Time of arrival, ns. */
  readonly at: number;
  /** Index of its link. */
  readonly link: number;
  /** Index of the destination host. */
  readonly to: number;
  readonly bytes: Uint8Array;
}

type Entry = DuePacket & { readonly order: number };

/** A min-heap of packets in flight, ordered by arrival time and then by insertion order. */
export class DuePackets {
  private readonly heap: Entry[] = [];
  private nextOrder = 0;

  get size(): number {
    return this.heap.length;
  }

  /** The earliest arrival time, or infinity if the heap is empty. */
  get next(): number {
    return this.heap[0]?.at ?? Number.POSITIVE_INFINITY;
  }

  add(packet: DuePacket): void {
    this.insert({ ...packet, order: this.nextOrder++ });
  }

  /**
   * Caps the arrival times on some links. `deadlines` maps a link to its latest arrival time. Capped packets arrive in
   * insertion order.
   */
  hasten(deadlines: ReadonlyMap<number, number>): void {
    for (const entry of this.heap.splice(0)) {
      const at = deadlines.get(entry.link);
      this.insert(at !== undefined && entry.at > at ? { ...entry, at } : entry);
    }
  }

  /** Drops all packets in flight on these links. */
  drop(links: ReadonlySet<number>): void {
    for (const entry of this.heap.splice(0)) if (!links.has(entry.link)) this.insert(entry);
  }

  private insert(entry: Entry): void {
    const { heap } = this;
    let i = heap.length;
    heap.push(entry);
    while (i > 0) {
      const parent = (i - 1) >> 1;
      if (!isEarlier(entry, heap[parent]!)) break;
      heap[i] = heap[parent]!;
      i = parent;
    }
    heap[i] = entry;
  }

  /** Removes and returns the earliest packet. */
  take(): DuePacket {
    const { heap } = this;
    const first = heap[0]!;
    const last = heap.pop()!;
    if (heap.length === 0) return first;
    let i = 0;
    for (;;) {
      let child = 2 * i + 1;
      if (child >= heap.length) break;
      if (child + 1 < heap.length && isEarlier(heap[child + 1]!, heap[child]!)) child++;
      if (!isEarlier(heap[child]!, last)) break;
      heap[i] = heap[child]!;
      i = child;
    }
    heap[i] = last;
    return first;
  }
}

function isEarlier(a: Entry, b: Entry): boolean {
  return a.at < b.at || (a.at === b.at && a.order < b.order);
}
