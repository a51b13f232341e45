import type { NodeId } from '../../core/faults/fault.ts';
import { type Nanos, SECOND } from '../../core/world/nanos.ts';

/** Beyond this, in bytes, there will soon be no memory left for what nodes have not taken. */
const MAX_WAITING = 1 << 30;

/** How often the traffic is looked at, in messages. */
const LOOK_EVERY = 1_024;

/**
 * Thresholds of a message storm; one set must be reached as a whole: messages in all, for each operation of clients,
 * and a second; and bytes that running nodes have not read yet.
 */
const STORMS = [
  { messages: 200_000, each: 1_000, aSecond: 20_000, waiting: 0 },
  { messages: 50_000, each: 100, aSecond: 0, waiting: 32 << 20 },
] as const;

/** With so many messages, in all and for each operation of clients, there may be a storm that is too slow for these thresholds. */
const SUSPICIOUS = { messages: 2_000, each: 100 };

/** Bytes that nodes were sent and have not read yet: running nodes, and all, paused ones too. */
export interface Backlog {
  readonly running: number;
  readonly all: number;
}

/** Messages between nodes, counted by type: detects a storm, and says what it is made of. */
export class Traffic {
  messages = 0;
  operations = 0;
  private readonly now: () => Nanos;
  private readonly types = new Map<string, { count: number; readonly senders: Set<NodeId> }>();

  /** `now`: time since clients began. */
  constructor(now: () => Nanos) {
    this.now = now;
  }

  /** Takes note of a message. Says what is wrong once there are too many. */
  note(type: unknown, sender: NodeId, backlog: () => Backlog): string | undefined {
    const name = String(type);
    let seen = this.types.get(name);
    if (seen === undefined) {
      seen = { count: 0, senders: new Set() };
      this.types.set(name, seen);
    }
    seen.count++;
    seen.senders.add(sender);
    return ++this.messages % LOOK_EVERY === 0 ? this.tooMany(backlog()) : undefined;
  }

  get isSuspicious(): boolean {
    const { messages, operations } = this;
    return messages >= SUSPICIOUS.messages && messages >= SUSPICIOUS.each * operations;
  }

  private tooMany({ running, all }: Backlog): string | undefined {
    const { messages, operations } = this;
    const seconds = this.now() / SECOND;
    const isStorm = STORMS.some(
      (storm) =>
        messages >= storm.messages &&
        messages >= storm.each * operations &&
        messages >= storm.aSecond * seconds &&
        running >= storm.waiting,
    );
    if (!isStorm && all < MAX_WAITING) return undefined;
    return this.describe();
  }

  /** `200,704 for 12 operations of clients, 99 % of them "broadcast", from 5 nodes`. */
  describe(): string {
    const { messages, operations } = this;
    return `${messages.toLocaleString('en')} for ${operations} operations of clients, ${this.shape()}`;
  }

  /** `99 % of them "broadcast", from 5 nodes`. */
  private shape(): string {
    const [most] = [...this.types].sort(([, a], [, b]) => b.count - a.count);
    const [name, { count, senders }] = most!;
    const share = Math.round((100 * count) / this.messages);
    const who = senders.size === 1 ? 'one node' : `${senders.size} nodes`;
    return `${share} % of them "${name}", from ${who}: does a node send on what it has seen before?`;
  }
}
