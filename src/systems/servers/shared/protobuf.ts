/**
 * A message to encode, by field number. A field is an integer, a string, a nested message or a list of messages.
 * Undefined fields are omitted.
 */
export interface Fields {
  readonly [field: number]: number | string | Fields | readonly Fields[] | undefined;
}

/** Encodes a message in the wire format of Protocol Buffers. Integers must not be negative. */
export function encode(fields: Fields): Buffer {
  const parts = Object.entries(fields).flatMap(([field, value]) => {
    if (value === undefined) return [];
    if (Array.isArray(value)) return value.map((element: Fields) => encode({ [field]: element }));
    if (typeof value === 'number') return [varint(Number(field) * 8), varint(value)];
    const bytes = typeof value === 'string' ? Buffer.from(value) : encode(value);
    return [varint(Number(field) * 8 + 2), varint(bytes.length), bytes];
  });
  return Buffer.concat(parts);
}

function varint(value: number): Buffer {
  const bytes: number[] = [];
  let rest = value;
  for (; rest >= 128; rest = Math.floor(rest / 128)) bytes.push((rest % 128) + 128);
  return Buffer.from([...bytes, rest]);
}

/** A decoded message. Absent fields have their default value, as in proto3. */
export class Message {
  private readonly fields: (readonly [field: number, value: bigint | Buffer])[] = [];

  constructor(bytes: Buffer) {
    let offset = 0;
    const readVarint = (): bigint => {
      let value = 0n;
      for (let shift = 0n; ; shift += 7n) {
        const byte = bytes.readUInt8(offset++);
        value |= BigInt(byte & 127) << shift;
        if (byte < 128) return value;
      }
    };
    while (offset < bytes.length) {
      const tag = Number(readVarint());
      const [field, type] = [tag >>> 3, tag & 7];
      if (type === 0) {
        this.fields.push([field, readVarint()]);
        continue;
      }
      const length = type === 2 ? Number(readVarint()) : type === 1 ? 8 : 4;
      this.fields.push([field, bytes.subarray(offset, offset + length)]);
      offset += length;
    }
  }

  /** A signed integer, or a boolean as 0 or 1. */
  integer(field: number): number {
    return Number(BigInt.asIntN(64, (this.all(field).at(-1) ?? 0n) as bigint));
  }

  text(field: number): string {
    return String(this.all(field).at(-1) ?? '');
  }

  message(field: number): Message {
    return this.messages(field).at(-1) ?? new Message(Buffer.alloc(0));
  }

  messages(field: number): Message[] {
    return this.all(field).map((bytes) => new Message(bytes as Buffer));
  }

  private all(field: number): (bigint | Buffer)[] {
    return this.fields.filter(([number]) => number === field).map(([, value]) => value);
  }
}
