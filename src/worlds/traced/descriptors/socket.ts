import type { Identity } from '../kernel/users/credentials.ts';
import type { Description } from './description.ts';
import type { Passage } from './passage.ts';
import type { SocketAddress } from './socket-address.ts';

// Directions that shutdown(2) ends.
export const SHUT_RD = 0;
export const SHUT_WR = 1;

/** A description that is a socket, of whatever kind. */
export interface Socket extends Description {
  readonly family: number;
  /** Its own address, as a `struct sockaddr`. */
  readonly local: Buffer;
  /** That of the other end; null where there is none. */
  readonly remote: Buffer | null;
  /** The address from which the last message came; null for a connection. */
  readonly lastFrom: Buffer | null;
  /** Other sockets with this option may have its port, too (SO_REUSEPORT). */
  sharesPort?: boolean;
  /** Another program may have its port, too, unless it listens there (SO_REUSEADDR). */
  reusesAddress?: boolean;
  /** Closing it resets the connection (SO_LINGER with 0). */
  resetsOnClose?: boolean;
  bind(address: SocketAddress, only6: boolean): number;
  /** `EINPROGRESS` where it is not connected at once. */
  connect(to: SocketAddress): number;
  /** As `write`, but to this address; null: to the one with which it is connected. */
  send(bytes: Uint8Array, to: SocketAddress | null): number;
  /** As `read`, but the bytes stay to be read again. */
  peek(limit: number): Uint8Array | number;
  /** `how`: `SHUT_RD`, `SHUT_WR` or SHUT_RDWR. */
  shutdown(how: number): number;
  /** How descriptors go with what is written, and come with what is read; null where they can't. */
  readonly passages?: { readonly there: Passage; readonly back: Passage } | null;
  /** The process at the other end of a Unix socket (SO_PEERCRED); absent: unknown. */
  readonly peer?: Identity | null;
  /** The process from which the last message came, where that is not always `peer`. */
  readonly sender?: Identity | null;
  /** Options by which its program learns more of each message (`noteWish`). */
  wishes?: Set<number>;
  /** Sizes of its buffers, by their options, where its program has chosen them. */
  buffers?: Map<number, number>;
  /** Gives its pending error, and forgets it (`SO_ERROR`). */
  takeError(): number;
}

export function isSocket(description: Description): description is Socket {
  return 'shutdown' in description;
}
