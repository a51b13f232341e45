import { resetWith, type Segment, segmentIn } from './packet.ts';

/** The state of one endpoint of a connection, as seen in its segments. */
interface Endpoint {
  readonly host: number;
  readonly port: number;
  /** The sequence number after the last byte sent (SND.NXT). */
  sent: number;
  /** The last acknowledgement number sent, which is the sequence number expected next. */
  expects: number | null;
  finished: boolean;
}

/** An RST packet and its destination host. */
export interface Reset {
  readonly to: number;
  readonly packet: Uint8Array;
}

/**
 * Tracks the TCP connections through the switch, so that even idle connections can be reset.
 *
 * An endpoint accepts an RST only with exactly the sequence number that it expects (RFC 5961, 3.2). If the guess is
 * off, the endpoint sends a challenge ACK or, later, more data. The connection is marked as broken, so the switch
 * answers that packet with a correct RST.
 */
export class Connections {
  private readonly addresses: readonly number[];
  /** Keyed by sender, receiver and ports. */
  private readonly endpoints = new Map<number, Endpoint>();
  private readonly broken = new Set<number>();

  constructor(addresses: readonly number[]) {
    this.addresses = addresses;
  }

  /** Tracks a packet. Returns true if its connection is broken, in which case the caller must answer with resets. */
  isBroken(from: number, to: number, packet: Uint8Array): boolean {
    const segment = segmentIn(packet);
    if (segment === null) return false;
    const { fromPort, toPort, begins, expects, ends } = segment;
    const key = this.key(from, to, fromPort, toPort);
    const reverseKey = this.key(to, from, toPort, fromPort);
    if (begins && expects === null) {
      // A SYN starts a new connection on these ports.
      this.forget(key, reverseKey);
      this.broken.delete(key);
      this.broken.delete(reverseKey);
    }
    if (this.broken.has(key)) return true;
    if (begins || this.endpoints.has(key)) this.track(key, from, segment);
    const isOver = ends === 'finished' && this.endpoints.get(reverseKey)?.finished === true;
    if (ends === 'reset' || isOver) this.forget(key, reverseKey);
    return false;
  }

  /** Breaks all connections on the links for which `shouldBreak` is true, and returns the resets for both endpoints. */
  break(shouldBreak: (from: number, to: number) => boolean): Reset[] {
    const resets: Reset[] = [];
    for (const [key, end] of [...this.endpoints]) {
      const otherKey = this.reverseKeyOf(key);
      const other = this.endpoints.get(otherKey);
      // Skip connections whose handshake is incomplete.
      if (other === undefined || !shouldBreak(end.host, other.host)) continue;
      resets.push(...this.resetsFor(end, other), ...this.resetsFor(other, end));
      this.forget(key, otherKey);
      this.broken.add(key).add(otherKey);
    }
    return resets;
  }

  /**
   * Builds the resets for the endpoint `end`. It may expect either the sequence number that it last acknowledged or the
   * number after all data sent to it since, so this returns an RST for each.
   */
  private resetsFor(end: Endpoint, other: Endpoint): Reset[] {
    const from = { address: this.addresses[other.host]!, port: other.port };
    const to = { address: this.addresses[end.host]!, port: end.port };
    const numbers = new Set([end.expects ?? other.sent, other.sent]);
    return [...numbers].map((number) => ({ to: end.host, packet: resetWith(number, from, to) }));
  }

  private track(key: number, host: number, { fromPort, end, expects, ends }: Segment): void {
    const endpoint = this.endpoints.get(key);
    if (endpoint === undefined) {
      this.endpoints.set(key, { host, port: fromPort, sent: end, expects, finished: false });
      return;
    }
    // Ignore retransmissions. The comparison is modulo 2^32.
    if (((end - endpoint.sent) | 0) > 0) endpoint.sent = end;
    endpoint.expects = expects ?? endpoint.expects;
    endpoint.finished ||= ends === 'finished';
  }

  private forget(...keys: readonly number[]): void {
    for (const key of keys) this.endpoints.delete(key);
  }

  private key(from: number, to: number, fromPort: number, toPort: number): number {
    return ((from * this.addresses.length + to) * 0x1_0000 + fromPort) * 0x1_0000 + toPort;
  }

  private reverseKeyOf(key: number): number {
    const toPort = key % 0x1_0000;
    const rest = Math.floor(key / 0x1_0000);
    const link = Math.floor(rest / 0x1_0000);
    const hosts = this.addresses.length;
    return this.key(link % hosts, Math.floor(link / hosts), toPort, rest % 0x1_0000);
  }
}
