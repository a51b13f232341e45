import type { Nanos } from '../../../core/world/nanos.ts';
import type { NetworkError } from './errors.ts';
import type { Peer } from './packet-transport.ts';
import type { SegmentKind } from './segment.ts';

/** One end of a TCP connection, as the connection's two `Flow`s see it. */
export interface End {
  readonly host: Peer;
  readonly port: number;
  /** Whether the kernel still has the connection. If false, the kernel responds to the connection's packets with a reset. */
  readonly isOpen: boolean;
  /** Whether the process has closed the socket while the kernel is still sending its data. */
  readonly orphan: boolean;
  /** The receive window, in bytes. */
  readonly window: number;
  /** TCP_USER_TIMEOUT (tcp(7)): the maximum time without an acknowledgement. If 0, the default retransmission limit applies. */
  readonly userTimeout: Nanos;
  /** Accepts an arrived segment. Returns false if it must be retransmitted. */
  accept(kind: SegmentKind, bytes: Uint8Array): boolean;
  /** Notifies the process of new data, once for all segments that arrived together. */
  onReadable(): void;
  /** Terminates the connection with an error. */
  broken(error: NetworkError): void;
  /** Notifies the process that the socket is writable again. */
  onWritable(): void;
  /** Called when everything that this end sent, including its FIN, has been acknowledged. */
  onFinAcknowledged(): void;
}
