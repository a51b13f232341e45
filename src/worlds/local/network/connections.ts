import { resetWith, type Segment, segmentIn } from './packet.ts';

/** The last segment from one end of a connection. */
interface End {
  readonly host: number;
  readonly port: number;
  /** The number that follows all that it has sent. */
  sent: number;
  /** The sequence number that it expects next, as far as it has said. */
  expects: number | null;
  finished: boolean;
}

/** A reset, and the host that it is for. */
export interface Reset {
  readonly to: number;
  readonly packet: Uint8Array;
}

/**
 * The TCP connections between hosts, as a switch sees them: enough to break them though nothing is said on them. An end
 * believes a reset only if it bears the very number that it expects (RFC 5961, 3.2). Where that is not known exactly,
 * the end asks back, or says something later; that is answered by a reset too, since the connection is among the broken.
 */
export class Connections {
  private readonly addresses: readonly number[];
  /** By sender, receiver and ports. */
  private readonly ends = new Map<number, End>();
  private readonly broken = new Set<number>();

  constructor(addresses: readonly number[]) {
    this.addresses = addresses;
  }

  /** Takes note of a packet; true if it is of a connection that is broken: then it must be answered by resets. */
  isBroken(from: number, to: number, packet: Uint8Array): boolean {
    const segment = segmentIn(packet);
    if (segment === null) return false;
    const { fromPort, toPort, begins, expects, ends } = segment;
    const key = this.key(from, to, fromPort, toPort);
    const other = this.key(to, from, toPort, fromPort);
    if (begins && expects === null) {
      // Its ports are those of a new connection now.
      this.forget(key, other);
      this.broken.delete(key);
      this.broken.delete(other);
    }
    if (this.broken.has(key)) return true;
    if (begins || this.ends.has(key)) this.note(key, from, segment);
    const isOver = ends === 'finished' && this.ends.get(other)?.finished === true;
    if (ends === 'reset' || isOver) this.forget(key, other);
    return false;
  }

  /** Breaks all connections over these links, from host to host; returns the resets for their ends. */
  break(isHit: (from: number, to: number) => boolean): Reset[] {
    const resets: Reset[] = [];
    for (const [key, end] of [...this.ends]) {
      const otherKey = this.opposite(key);
      const other = this.ends.get(otherKey);
      // A connection that is still being made is left alone.
      if (other === undefined || !isHit(end.host, other.host)) continue;
      resets.push(...this.resetsFor(end, other), ...this.resetsFor(other, end));
      this.forget(key, otherKey);
      this.broken.add(key).add(otherKey);
    }
    return resets;
  }

  /**
   * Resets for one end: it expects the number that it last acknowledged, or the one that follows all that was sent to
   * it since.
   */
  private resetsFor(end: End, other: End): Reset[] {
    const from = { address: this.addresses[other.host]!, port: other.port };
    const to = { address: this.addresses[end.host]!, port: end.port };
    const numbers = new Set([end.expects ?? other.sent, other.sent]);
    return [...numbers].map((number) => ({ to: end.host, packet: resetWith(number, from, to) }));
  }

  private note(key: number, host: number, { fromPort, end, expects, ends }: Segment): void {
    const known = this.ends.get(key);
    if (known === undefined) {
      this.ends.set(key, { host, port: fromPort, sent: end, expects, finished: false });
      return;
    }
    // What is sent again ends before what was sent last, and numbers begin again after 2^32.
    if (((end - known.sent) | 0) > 0) known.sent = end;
    known.expects = expects ?? known.expects;
    known.finished ||= ends === 'finished';
  }

  private forget(...keys: readonly number[]): void {
    for (const key of keys) this.ends.delete(key);
  }

  private key(from: number, to: number, fromPort: number, toPort: number): number {
    return ((from * this.addresses.length + to) * 0x1_0000 + fromPort) * 0x1_0000 + toPort;
  }

  private opposite(key: number): number {
    const toPort = key % 0x1_0000;
    const rest = Math.floor(key / 0x1_0000);
    const link = Math.floor(rest / 0x1_0000);
    const hosts = this.addresses.length;
    return this.key(link % hosts, Math.floor(link / hosts), toPort, rest % 0x1_0000);
  }
}
