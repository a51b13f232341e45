import type { NodeId } from '../../../core/faults/fault.ts';
import type { Message } from '../shared/broadcast/message.ts';
import type { Spread, SpreadContext } from '../shared/broadcast/spread.ts';

export type GossipPacket<P> =
  | { readonly type: 'messages'; readonly messages: readonly Message<P>[] }
  /** The sender's digest. The receiver responds with the missing messages, and also with its own digest if `answer` is true. */
  | { readonly type: 'digest'; readonly have: Digest; readonly answer: boolean };

/**
 * The known sequence numbers of each origin: 1 to `complete`, plus those in `beyond`. A gap is permanent if the origin
 * crashed while it had the only copy of a message.
 */
export type Digest = Readonly<
  Record<NodeId, { readonly complete: number; readonly beyond: readonly number[] }>
>;

export interface GossipOptions {
  /** Supported bugs: `no-anti-entropy`, `no-relay`, `no-dedupe`. */
  readonly bugs: ReadonlySet<string>;
  /** The number of peers that a new message is forwarded to. */
  readonly fanout: number;
}

/** Maximum number of messages per origin in one packet. */
const BATCH = 200;

/** The messages received from one origin. */
interface OriginLog<P> {
  readonly messages: Map<number, Message<P>>;
  /** Messages 1 to `complete` are all present. */
  complete: number;
}

/**
 * Epidemic broadcast (Demers et al. 1987). A node forwards each new message to a few random peers (rumour mongering,
 * §1.4), which reaches most nodes quickly but may miss some. So each node also periodically compares digests with one
 * peer, and the two exchange their missing messages (anti-entropy, §1.3).
 */
export class Gossip<P> implements Spread<P, GossipPacket<P>> {
  private readonly host: SpreadContext<P, GossipPacket<P>>;
  private readonly options: GossipOptions;
  private readonly logs = new Map<NodeId, OriginLog<P>>();

  constructor(host: SpreadContext<P, GossipPacket<P>>, options: GossipOptions) {
    this.host = host;
    this.options = options;
  }

  broadcast(message: Message<P>): void {
    this.remember(message);
    this.forward(message);
  }

  restore(message: Message<P>): void {
    this.remember(message);
  }

  onPacket(from: NodeId, packet: GossipPacket<P>): void {
    if (packet.type === 'messages') {
      for (const message of packet.messages) this.receive(message);
      return;
    }
    const messages = this.missing(packet.have);
    if (messages.length > 0) this.host.output.send(from, { type: 'messages', messages });
    if (packet.answer) this.host.output.send(from, this.digest(false));
  }

  onTick(): void {
    const { peers, random } = this.host.context;
    // The bug: a node that every rumour misses never receives the message.
    if (peers.length === 0 || this.options.bugs.has('no-anti-entropy')) return;
    this.host.output.send(random.pick(peers), this.digest(true));
  }

  private receive(message: Message<P>): void {
    const { bugs } = this.options;
    if (!this.remember(message)) {
      // The bug: a duplicate is delivered again.
      if (bugs.has('no-dedupe') && message.origin !== this.host.context.id) this.host.accept(message);
      return;
    }
    this.host.accept(message);
    // The bug: each node spreads only its own broadcasts.
    if (!bugs.has('no-relay')) this.forward(message);
  }

  private forward(message: Message<P>): void {
    const { context, output } = this.host;
    const others = context.peers.filter((peer) => peer !== message.origin);
    for (const peer of context.random.shuffle(others).slice(0, this.options.fanout))
      output.send(peer, { type: 'messages', messages: [message] });
  }

  private digest(answer: boolean): GossipPacket<P> {
    const have = [...this.logs].map(([origin, { messages, complete }]) => {
      const beyond = messages.size === complete ? [] : [...messages.keys()].filter((n) => n > complete);
      return [origin, { complete, beyond }] as const;
    });
    return { type: 'digest', have: Object.fromEntries(have), answer };
  }

  /** Returns the local messages that the digest `have` lacks, up to BATCH per origin. */
  private missing(have: Digest): Message<P>[] {
    const out: Message<P>[] = [];
    for (const [origin, log] of this.logs) {
      if (origin !== this.host.context.id && this.options.bugs.has('no-relay')) continue;
      out.push(...missingOf(log, have[origin]));
    }
    return out;
  }

  /** Records a message. Returns false if it was already known. */
  private remember(message: Message<P>): boolean {
    const { origin, n } = message;
    let log = this.logs.get(origin);
    if (log === undefined) this.logs.set(origin, (log = { messages: new Map(), complete: 0 }));
    if (log.messages.has(n)) return false;
    log.messages.set(n, message);
    while (log.messages.has(log.complete + 1)) log.complete++;
    return true;
  }
}

function missingOf<P>({ messages, complete }: OriginLog<P>, have: Digest[NodeId] | undefined): Message<P>[] {
  const from = have?.complete ?? 0;
  if (from >= complete && messages.size === complete) return [];
  const lacks = ({ n }: Message<P>) => n > from && have?.beyond.includes(n) !== true;
  return [...messages.values()].filter(lacks).slice(0, BATCH);
}
