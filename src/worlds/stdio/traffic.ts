import type { NodeId } from '../../core/faults/fault.ts';
import { type Nanos, SECOND } from '../../core/world/nanos.ts';

/** A backlog of this many bytes always counts as a storm, because memory would soon run out. */
const MAX_BACKLOG_BYTES = 1 << 30;

/** The thresholds are checked once per this many messages. */
const CHECK_INTERVAL = 1_024;

/**
 * The thresholds of a message storm. Traffic is a storm once it reaches all four values of a row. `backlogBytes` counts
 * the bytes that running nodes have not read yet.
 */
const STORMS = [
  { messages: 200_000, perOperation: 1_000, perSecond: 20_000, backlogBytes: 0 },
  { messages: 50_000, perOperation: 100, perSecond: 0, backlogBytes: 32 << 20 },
] as const;

/** Above these counts, in total and per client operation, there may be a storm that is too slow for `STORMS`. */
const SUSPICIOUS = { messages: 2_000, perOperation: 100 };

/** The bytes that nodes have not read yet: for running nodes only, and for all nodes including paused ones. */
export interface Backlog {
  readonly running: number;
  readonly all: number;
}

/** Counts the messages between nodes by type, to detect and describe a storm. */
export class Traffic {
  messages = 0;
  operations = 0;
  private readonly now: () => Nanos;
  private readonly types = new Map<string, { count: number; readonly senders: Set<NodeId> }>();

  /** `now` returns the time since the clients started. */
  constructor(now: () => Nanos) {
    this.now = now;
  }

  /** Counts a message. Returns a description of the storm if a threshold is reached. */
  note(type: unknown, sender: NodeId, backlog: () => Backlog): string | undefined {
    const name = String(type);
    let stats = this.types.get(name);
    if (stats === undefined) {
      stats = { count: 0, senders: new Set() };
      this.types.set(name, stats);
    }
    stats.count++;
    stats.senders.add(sender);
    return ++this.messages % CHECK_INTERVAL === 0 ? this.checkThresholds(backlog()) : undefined;
  }

  get isSuspicious(): boolean {
    const { messages, operations } = this;
    return messages >= SUSPICIOUS.messages && messages >= SUSPICIOUS.perOperation * operations;
  }

  private checkThresholds({ running, all }: Backlog): string | undefined {
    const { messages, operations } = this;
    const seconds = this.now() / SECOND;
    const isStorm = STORMS.some(
      (storm) =>
        messages >= storm.messages &&
        messages >= storm.perOperation * operations &&
        messages >= storm.perSecond * seconds &&
        running >= storm.backlogBytes,
    );
    if (!isStorm && all < MAX_BACKLOG_BYTES) return undefined;
    return this.describe();
  }

  /** Describes the traffic, as in `200,704 messages for 12 client operations, 99 % of them "broadcast", from 5 nodes`. */
  describe(): string {
    const { messages, operations } = this;
    return `${messages.toLocaleString('en')} messages for ${operations} client operations, ${this.describeTopType()}`;
  }

  /** Describes the most frequent message type, as in `99 % of them "broadcast", from 5 nodes`. */
  private describeTopType(): string {
    const [top] = [...this.types].sort(([, a], [, b]) => b.count - a.count);
    const [name, { count, senders }] = top!;
    const share = Math.round((100 * count) / this.messages);
    const senderCount = senders.size === 1 ? 'one node' : `${senders.size} nodes`;
    return `${share} % of them "${name}", from ${senderCount}: does a node forward messages that it has already seen?`;
  }
}
