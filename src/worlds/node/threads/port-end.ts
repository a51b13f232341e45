/** A message between threads: a copy in the host's realm, and the objects for which it has marks. */
export interface Message {
  readonly data: unknown;
  readonly parts: readonly MessagePart[];
}

/** An object that has to be made anew in the thread that receives it. */
export type MessagePart =
  | { readonly kind: 'port'; readonly end: PortEnd }
  /** An object of Node's library, such as a `Blob`; `maker` names the module and class that make it from `state`. */
  | { readonly kind: 'object'; readonly maker: string; readonly state: Message }
  /** A native object, which threads can share. */
  | { readonly kind: 'native'; readonly object: object };

/** The `MessagePort` that stands for an end in one of the threads. */
export interface PortHolder {
  /** Called for each new message. */
  onPosted(): void;
  /** Called when the other end was closed. */
  onOtherClosed(): void;
}

/** One end of a channel between threads. It can go from one thread to another, with all messages that wait. */
export class PortEnd {
  readonly queue: Message[] = [];
  holder: PortHolder | null = null;
  isClosed = false;
  /** Whether it belongs to a `BroadcastChannel`, which goes on when one of its ends is closed. */
  readonly isOfGroup: boolean;
  private readonly others: Set<PortEnd>;

  private constructor(others: Iterable<PortEnd> = [], isOfGroup = false) {
    this.others = new Set(others);
    this.isOfGroup = isOfGroup;
    for (const other of this.others) other.others.add(this);
  }

  static pair(): readonly [PortEnd, PortEnd] {
    const first = new PortEnd();
    return [first, new PortEnd([first])];
  }

  /** Whether the other end was closed. */
  get isAlone(): boolean {
    return !this.isOfGroup && this.others.size === 0;
  }

  /** Adds an end to a `BroadcastChannel` with these ends. */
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
      if (!this.isOfGroup) other.holder?.onOtherClosed();
    }
    this.others.clear();
  }
}
