/** How the numbers of a column stand in a page: each by itself, or as its difference from the one before. */
export type Encoding = 'plain' | 'delta';

/** Numbers as varints: short where they are small or near each other, so that gzip has little left to do. Whole numbers up to 2^52: as times, 52 days. */
export function encodeColumn(values: ArrayLike<number>, encoding: Encoding): Uint8Array {
  let bytes = new Uint8Array(Math.max(16, values.length * 2));
  let length = 0;
  let before = 0;
  for (let i = 0; i < values.length; i++) {
    const value = values[i]!;
    // No bit operations: times are nanoseconds, and soon pass 32 bits.
    let rest = encoding === 'delta' ? zigzag(value - before) : value;
    before = value;
    if (length + 10 > bytes.length) {
      const wider = new Uint8Array(bytes.length * 2);
      wider.set(bytes);
      bytes = wider;
    }
    while (rest > 127) {
      bytes[length++] = (rest % 128) | 128;
      rest = Math.floor(rest / 128);
    }
    bytes[length++] = rest;
  }
  return bytes.subarray(0, length);
}

/** Fills `into` with the numbers that `encodeColumn` made these bytes of. */
export function decodeColumn<T extends Int32Array | Float64Array>(
  bytes: Uint8Array,
  into: T,
  encoding: Encoding,
): T {
  let at = 0;
  let before = 0;
  for (let i = 0; i < into.length; i++) {
    let byte = bytes[at++]!;
    let value = byte & 127;
    for (let scale = 128; byte > 127; scale *= 128) {
      byte = bytes[at++]!;
      value += (byte & 127) * scale;
    }
    if (encoding === 'delta') {
      value = before + (value % 2 === 0 ? value / 2 : -(value + 1) / 2);
      before = value;
    }
    into[i] = value;
  }
  return into;
}

/** Negative numbers get the odd ones. */
function zigzag(value: number): number {
  return value < 0 ? -2 * value - 1 : 2 * value;
}
