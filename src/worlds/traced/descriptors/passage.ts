import type { Identity } from '../kernel/users/credentials.ts';
import type { Description } from './description.ts';

/** Descriptors that one message of a Unix socket brings with its bytes, from the first to the last of them. */
interface Parcel {
  readonly from: number;
  readonly until: number;
  readonly content: readonly Description[];
}

/** One direction of a connection by which processes pass descriptors to each other (SCM_RIGHTS in unix(7)). */
export class Passage {
  /** The process that has made the end from which it leads. */
  owner: Identity | null = null;
  /** Bytes so far. */
  sent = 0;
  received = 0;
  private parcels: Parcel[] = [];

  /** They go with the last `length` bytes that were sent. */
  add(content: readonly Description[], length: number): void {
    for (const one of content) one.hold();
    this.parcels.push({ from: this.sent - length, until: this.sent, content });
  }

  /** How many of `limit` bytes may be read at once, so that nobody gets the content of two messages. */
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
    for (const { content } of missed) for (const one of content) one.release();
    return taken?.content ?? [];
  }

  /** Nobody will read any more. */
  close(): void {
    const all = this.parcels.splice(0);
    for (const { content } of all) for (const one of content) one.release();
  }
}
