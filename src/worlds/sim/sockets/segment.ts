import type { Nanos } from '../../../core/world/nanos.ts';
import type { PacketContent } from './network-context.ts';

/** Kinds of TCP segments. `OPEN` is the final ACK of the handshake. */
export const OPEN = 0;
export const DATA = 1;
export const FIN = 2;
export const RESET = 3;

export type SegmentKind = typeof OPEN | typeof DATA | typeof FIN | typeof RESET;

export interface Segment {
  readonly kind: SegmentKind;
  readonly bytes: Uint8Array;
  /** The arrival time. */
  at: Nanos;
  /** The message number in the trace. */
  readonly message: number;
}

const FLAGS = ['ACK', undefined, 'FIN', 'RST'] as const;

/** The number of payload bytes that a trace shows. */
const TRACED_BYTES = 200;

export function contentOf(from: number, to: number, kind: SegmentKind, bytes: Uint8Array): PacketContent {
  const flag = FLAGS[kind];
  const content = { protocol: 'tcp', ports: `${from} > ${to}` } as const;
  return flag === undefined ? { ...content, ...shown(bytes) } : { ...content, flag };
}

/** Summarizes a payload for the trace: its length and its first bytes as text. */
export function shown(bytes: Uint8Array): { readonly bytes: number; readonly text: string } {
  return { bytes: bytes.length, text: Buffer.from(bytes.subarray(0, TRACED_BYTES)).toString('latin1') };
}
