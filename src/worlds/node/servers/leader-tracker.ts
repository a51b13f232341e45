import type { NodeId } from '../../../core/faults/fault.ts';
import { MILLISECOND, type Nanos, SECOND } from '../../../core/world/nanos.ts';

/** The time between a node's message and the poll that it triggers, in which the node finishes its change of role. */
const POLL_DELAY: Nanos = MILLISECOND;

/** Messages trigger polls of a node at this long-term rate, with bursts of up to `BURST` polls. A fault allows a new burst. */
const TRIGGER_INTERVAL: Nanos = 250 * MILLISECOND;
const BURST = 8;

/** Regular polls become rarer with the time since the last fault or change of leader. */
const INTERVAL = { least: 500 * MILLISECOND, most: 10 * SECOND, shareOfQuiet: 1 / 2 };

export interface TrackerOptions {
  readonly clock: { readonly now: Nanos; at(time: Nanos, wake: () => void): unknown };
  readonly nodes: readonly NodeId[];
  /** Asks a node whether it leads. */
  leads(node: NodeId): Promise<boolean>;
  onChange(leaders: readonly NodeId[]): void;
}

interface Polled {
  leads: boolean;
  state: 'idle' | 'scheduled' | 'waiting' | 'waiting, and due again';
  polledAt: Nanos;
  /** The time at which the triggered polls so far would have ended at the long-term rate. */
  budgetTime: Nanos;
}

/**
 * Notices a new leader within milliseconds, with fewer polls than a fixed interval needs. A new leader announces itself to its peers,
 * while followers mostly talk to their leader. So a node is polled when it sends to a peer and neither is known to lead.
 */
export class LeaderTracker {
  private readonly options: TrackerOptions;
  private readonly nodes: ReadonlyMap<NodeId, Polled>;
  private quietSince: Nanos;
  private isStopped = false;

  constructor(options: TrackerOptions) {
    this.options = options;
    this.quietSince = options.clock.now;
    this.nodes = new Map(
      options.nodes.map((node) => [node, { leads: false, state: 'idle', polledAt: 0, budgetTime: 0 }]),
    );
    for (const node of options.nodes) this.poll(node);
    this.pollRegularly();
  }

  noteMessage(from: NodeId, to: NodeId): void {
    const sender = this.nodes.get(from);
    if (sender?.leads !== false || this.nodes.get(to)?.leads !== false) return;
    const { now } = this.options.clock;
    const interval = Math.max(TRIGGER_INTERVAL, this.interval / 2);
    if (sender.state !== 'idle' && sender.state !== 'waiting') return;
    if (sender.budgetTime > now + BURST * TRIGGER_INTERVAL) return;
    sender.budgetTime = Math.max(sender.budgetTime, now) + interval;
    if (sender.state === 'waiting') sender.state = 'waiting, and due again';
    else this.poll(from);
  }

  noteFault(): void {
    this.quietSince = this.options.clock.now;
    for (const polled of this.nodes.values()) polled.budgetTime = 0;
  }

  stop(): void {
    this.isStopped = true;
  }

  private get interval(): Nanos {
    const quiet = this.options.clock.now - this.quietSince;
    return Math.min(INTERVAL.most, Math.max(INTERVAL.least, Math.round(quiet * INTERVAL.shareOfQuiet)));
  }

  /** A leader steps down silently, so leaders are polled most often. */
  private pollRegularly(): void {
    const { clock } = this.options;
    if (this.isStopped) return;
    for (const [node, { leads, state, polledAt }] of this.nodes)
      if (state === 'idle' && clock.now - polledAt >= (leads ? 1 : 4) * this.interval) this.poll(node);
    clock.at(clock.now + INTERVAL.least / 4, () => this.pollRegularly());
  }

  private poll(node: NodeId): void {
    const { clock, leads } = this.options;
    const polled = this.nodes.get(node)!;
    const finish = (isLeader: boolean) => {
      const isDue = polled.state === 'waiting, and due again' && !isLeader;
      polled.state = 'idle';
      this.setRole(node, isLeader);
      if (isDue) this.poll(node);
    };
    polled.state = 'scheduled';
    polled.polledAt = clock.now;
    clock.at(clock.now + POLL_DELAY, () => {
      if (this.isStopped) return;
      polled.state = 'waiting';
      leads(node).then(finish, () => finish(false));
    });
  }

  private setRole(node: NodeId, leads: boolean): void {
    const polled = this.nodes.get(node)!;
    if (polled.leads === leads) return;
    polled.leads = leads;
    this.quietSince = this.options.clock.now;
    this.options.onChange([...this.nodes].flatMap(([id, other]) => (other.leads ? [id] : [])));
  }
}
