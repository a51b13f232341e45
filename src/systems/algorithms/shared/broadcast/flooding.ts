import type { NodeId } from '../../../../core/faults/fault.ts';
import { StubbornLinks } from '../stubborn-links.ts';
import { idOf, type Message } from './message.ts';
import type { Spread, SpreadContext } from './spread.ts';

export type FloodPacket<P> =
  | { readonly type: 'messages'; readonly messages: readonly Message<P>[] }
  /** Acknowledges the messages with these ids. */
  | { readonly type: 'acks'; readonly ids: readonly string[] };

export interface FloodingOptions {
  /** Supported bugs: `no-retry`, `no-dedupe`. */
  readonly bugs: ReadonlySet<string>;
  /** Whether nodes relay messages (eager reliable broadcast) or not (best-effort broadcast). */
  readonly relay: boolean;
}

/**
 * The sender sends its message to every node over reliable links (best-effort broadcast; Cachin, Guerraoui and
 * Rodrigues 2011, §3.2). With `relay`, each node also forwards a message when it first receives it, so that all nodes
 * get it even if the sender crashes halfway (eager reliable broadcast, §3.3.3).
 */
export class Flooding<P> implements Spread<P, FloodPacket<P>> {
  private readonly host: SpreadContext<P, FloodPacket<P>>;
  private readonly options: FloodingOptions;
  private readonly links: StubbornLinks<Message<P>>;
  /** The ids of all messages seen by this node. */
  private readonly seenIds = new Set<string>();

  constructor(host: SpreadContext<P, FloodPacket<P>>, options: FloodingOptions) {
    this.host = host;
    this.options = options;
    this.links = new StubbornLinks((to, messages) => host.output.send(to, { type: 'messages', messages }));
  }

  broadcast(message: Message<P>): void {
    this.seenIds.add(idOf(message));
    for (const peer of this.host.context.peers) this.links.send(peer, idOf(message), message);
  }

  /** Restores a message after a crash. The acknowledgements were not persisted, so it is sent to all peers again. */
  restore(message: Message<P>): void {
    const { id, peers } = this.host.context;
    this.seenIds.add(idOf(message));
    if (message.origin !== id && !this.options.relay) return;
    for (const peer of peers) if (peer !== message.origin) this.links.sendLater(peer, idOf(message), message);
  }

  onPacket(from: NodeId, packet: FloodPacket<P>): void {
    if (packet.type === 'acks') {
      this.links.acknowledge(from, packet.ids);
      return;
    }
    for (const message of packet.messages) this.receive(from, message);
    this.host.output.send(from, { type: 'acks', ids: packet.messages.map(idOf) });
  }

  onTick(): void {
    // The bug: a lost message is never retransmitted.
    if (!this.options.bugs.has('no-retry')) this.links.resend();
  }

  private receive(from: NodeId, message: Message<P>): void {
    const id = idOf(message);
    // The sender evidently has this message, so treat it as acknowledged.
    this.links.acknowledge(from, [id]);
    if (this.seenIds.has(id)) {
      // The bug: a duplicate is delivered again.
      if (this.options.bugs.has('no-dedupe')) this.host.accept(message);
      return;
    }
    this.seenIds.add(id);
    this.host.accept(message);
    if (!this.options.relay) return;
    for (const peer of this.host.context.peers)
      if (peer !== from && peer !== message.origin) this.links.send(peer, id, message);
  }
}
