import type { Nanos } from '../../../core/world/nanos.ts';
import type { NetworkError } from './errors.ts';
import type { SegmentKind } from './segment.ts';
import type { Peer } from './wires.ts';

/** One end of a connection, as its two directions (`Flow`) use it. */
export interface End {
  readonly host: Peer;
  readonly port: number;
  /** False once its kernel has forgotten the connection and answers packets by a reset. */
  readonly known: boolean;
  /** Whether its process has closed it, while the kernel still sends what was written. */
  readonly orphan: boolean;
  /** Receive window: bytes that it has room for. */
  readonly window: number;
  /** Longest time without an acknowledgement (TCP_USER_TIMEOUT in tcp(7)); 0: the usual number of retransmissions. */
  readonly patience: Nanos;
  /** Takes a segment that has arrived; false if it must be sent again. */
  accept(kind: SegmentKind, bytes: Uint8Array): boolean;
  /** Notifies its process of new data, after all segments that arrived together were accepted. */
  look(): void;
  /** Ends the connection by an error. */
  broken(error: NetworkError): void;
  /** Notifies its process that it can write again. */
  roomy(): void;
  /** Called when all that it sent has arrived, up to the FIN. */
  delivered(): void;
}
