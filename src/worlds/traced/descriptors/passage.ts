import type { Identity } from '../kernel/users/credentials.ts';
import type { Description } from './description.ts';

/** The descriptors attached to one message, and the range of stream offsets that the message covers. */
interface Parcel {
  readonly from: number;
  readonly until: number;
  readonly content: readonly Description[];
}

/** The descriptors in flight in one direction of a Unix socket connection (SCM_RIGHTS in unix(7)). */
export class Passage {
  /** The process that created the sending end. */
  owner: Identity | null = null;
  /** Total bytes sent and received. */
  sent = 0;
  received = 0;
  private parcels: Parcel[] = [];

  /** Attaches descriptors to the last `length` bytes sent. */
  add(content: readonly Description[], length: number): void {
    for (const description of content) description.hold();
    this.parcels.push({ from: this.sent - length, until: this.sent, content });
  }

  /** Shortens a read of `limit` bytes so that it does not span two messages with descriptors. */
  upTo(limit: number): number {
    const next = this.parcels.find(({ until }) => until > this.received);
    return next === undefined ? limit : Math.min(limit, next.until - this.received);
  }

  /** Takes the descriptors that came with the last `length` bytes read; the caller releases them. */
  take(length: number): readonly Description[] {
    const begin = this.received - length;
    const missed = this.parcels.filter(({ until }) => until <= begin);
    const taken = this.parcels.find(({ from, until }) => until > begin && from < this.received);
    this.parcels = this.parcels.filter((parcel) => parcel !== taken && !missed.includes(parcel));
    for (const { content } of missed) for (const description of content) description.release();
    return taken?.content ?? [];
  }

  /** Releases the descriptors in flight when the reader closes. */
  close(): void {
    const all = this.parcels.splice(0);
    for (const { content } of all) for (const description of content) description.release();
  }
}
