/** A message between threads: a clone in the host's realm, and the parts that its placeholders refer to. */
export interface Message {
  readonly data: unknown;
  readonly parts: readonly MessagePart[];
}

/** An object that the receiving thread must recreate. */
export type MessagePart =
  | { readonly kind: 'port'; readonly end: PortEnd }
  /**
   * An object of Node's library, such as a `Blob`. `maker` names the module and class that recreate it from `state`.
   */
  | { readonly kind: 'object'; readonly maker: string; readonly state: Message }
  /** A native object, which threads can share. */
  | { readonly kind: 'native'; readonly object: object };

/** The `MessagePort` that currently holds a channel end. */
export interface PortHolder {
  /** Called for each new message. */
  onPosted(): void;
  /** Called when the other end was closed. */
  onOtherClosed(): void;
}

/** One end of a channel between threads. It can be transferred to another thread, with its queued messages. */
export class PortEnd {
  readonly queue: Message[] = [];
  holder: PortHolder | null = null;
  isClosed = false;
  /** Whether this end belongs to a `BroadcastChannel`, which stays open when one of its ends closes. */
  readonly isBroadcast: boolean;
  private readonly others: Set<PortEnd>;

  private constructor(others: Iterable<PortEnd> = [], isBroadcast = false) {
    this.others = new Set(others);
    this.isBroadcast = isBroadcast;
    for (const other of this.others) other.others.add(this);
  }

  static pair(): readonly [PortEnd, PortEnd] {
    const first = new PortEnd();
    return [first, new PortEnd([first])];
  }

  /** Whether the other end was closed. */
  get isPeerClosed(): boolean {
    return !this.isBroadcast && this.others.size === 0;
  }

  /** Creates an end and adds it to the ends of a `BroadcastChannel`. */
  static joining(group: Set<PortEnd>): PortEnd {
    for (const other of group) if (other.isClosed) group.delete(other);
    const end = new PortEnd(group, true);
    group.add(end);
    return end;
  }

  post(message: Message): void {
    for (const other of this.others) {
      other.queue.push(message);
      other.holder?.onPosted();
    }
  }

  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    for (const other of this.others) {
      other.others.delete(this);
      if (!this.isBroadcast) other.holder?.onOtherClosed();
    }
    this.others.clear();
  }
}
