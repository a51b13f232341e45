/**
 * Size of a frame header: body length (4 bytes), kind (1), body checksum (4) and header checksum (4). The body follows.
 * As in the simulator, corrupted JSON is dropped and corrupted bytes are delivered.
 */
const HEADER_BYTES = 13;

/** A header that claims a longer body is treated as corrupted. */
const MAX_BODY_BYTES = 64 * 1024 * 1024;

/**
 * The kind of a frame's content: an actor's message as JSON or bytes, or a response for another node to relay to a
 * client.
 */
export type FrameKind = 'json' | 'bytes' | 'pass-on';

const KINDS: readonly FrameKind[] = ['json', 'bytes', 'pass-on'];

export interface Frame {
  readonly kind: FrameKind;
  readonly content: unknown;
}

export function encodeFrame({ kind, content }: Frame): Buffer {
  const body = kind === 'bytes' ? (content as Uint8Array) : Buffer.from(JSON.stringify(content) ?? 'null');
  const frame = Buffer.allocUnsafe(HEADER_BYTES + body.length);
  frame.writeUInt32LE(body.length, 0);
  frame.writeUInt8(KINDS.indexOf(kind), 4);
  frame.writeUInt32LE(kind === 'bytes' ? 0 : hash(body), 5);
  frame.writeUInt32LE(hash(frame.subarray(0, 9)), 9);
  frame.set(body, HEADER_BYTES);
  return frame;
}

/** Decodes one complete frame. Returns null if it is corrupted. */
export function decodeFrame(bytes: Buffer): Frame | null {
  const header = headerOf(bytes);
  if (header === null || bytes.length !== HEADER_BYTES + header.length) return null;
  return frameOf(header, bytes.subarray(HEADER_BYTES));
}

/** Splits a byte stream into frames. */
export class FrameReader {
  private readonly onFrame: (frame: Frame) => void;
  private chunks: Buffer[] = [];
  private length = 0;
  /** Number of buffered bytes needed before parsing can continue. */
  private neededBytes = HEADER_BYTES;

  constructor(onFrame: (frame: Frame) => void) {
    this.onFrame = onFrame;
  }

  /** Adds received bytes. Returns false if the stream is corrupted, in which case later frames cannot be located. */
  push(chunk: Buffer): boolean {
    this.chunks.push(chunk);
    this.length += chunk.length;
    if (this.length < this.neededBytes) return true;
    let rest = this.chunks.length === 1 ? chunk : Buffer.concat(this.chunks);
    this.neededBytes = HEADER_BYTES;
    while (rest.length >= HEADER_BYTES) {
      const header = headerOf(rest);
      if (header === null) return false;
      const end = HEADER_BYTES + header.length;
      if (rest.length < end) {
        this.neededBytes = end;
        break;
      }
      const frame = frameOf(header, rest.subarray(HEADER_BYTES, end));
      if (frame === null) return false;
      rest = rest.subarray(end);
      this.onFrame(frame);
    }
    this.chunks = rest.length === 0 ? [] : [rest];
    this.length = rest.length;
    return true;
  }
}

interface Header {
  readonly length: number;
  readonly kind: FrameKind;
  readonly checksum: number;
}

function headerOf(bytes: Buffer): Header | null {
  if (bytes.length < HEADER_BYTES || hash(bytes.subarray(0, 9)) !== bytes.readUInt32LE(9)) return null;
  const length = bytes.readUInt32LE(0);
  const kind = KINDS[bytes.readUInt8(4)];
  if (kind === undefined || length > MAX_BODY_BYTES) return null;
  return { length, kind, checksum: bytes.readUInt32LE(5) };
}

function frameOf({ kind, checksum }: Header, body: Buffer): Frame | null {
  // Copy the bytes, because the receiver may keep them.
  if (kind === 'bytes') return { kind, content: Uint8Array.from(body) };
  if (hash(body) !== checksum) return null;
  return { kind, content: JSON.parse(body.toString()) };
}

/** 32-bit FNV-1a. Each step is invertible, so a single changed byte always changes the hash. */
function hash(bytes: Uint8Array): number {
  let h = 0x811c9dc5;
  for (let i = 0; i < bytes.length; i++) h = Math.imul(h ^ bytes[i]!, 0x01000193);
  return h >>> 0;
}

/** Wraps a request or response, either plain data or bytes, for transport as JSON. */
export function packed(value: unknown): unknown {
  return value instanceof Uint8Array ? { bytes: Buffer.from(value).toString('base64') } : { json: value };
}

export function unpacked(value: unknown): unknown {
  const { bytes, json } = value as { readonly bytes?: string; readonly json?: unknown };
  return bytes === undefined ? json : Uint8Array.from(Buffer.from(bytes, 'base64'));
}
