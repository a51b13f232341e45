import type { Nanos } from '../../../core/world/nanos.ts';

export interface TimeRequest {
  readonly type: 'request';
  /** Identifies the client's time scale: its incarnation and the number of steps so far. */
  readonly clock: string;
  /** The send time, by the client's clock. */
  readonly t1: Nanos;
}

export interface TimeResponse {
  readonly type: 'response';
  readonly clock: string;
  readonly t1: Nanos;
  /** When the server received the request (t2) and sent the response (t3), by the server's clock. */
  readonly t2: Nanos;
  readonly t3: Nanos;
  /** How far the server's clock may be from true time (root dispersion). */
  readonly error: Nanos;
}

export type TimeMessage = TimeRequest | TimeResponse;
