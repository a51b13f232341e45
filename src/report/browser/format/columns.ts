/** How a column's numbers are stored in a page: unchanged, or as differences from the previous number. */
export type Encoding = 'plain' | 'delta';

/** Encodes integers up to 2^52 (52 days in ns) as varints, which are short for small values or small differences. */
export function encodeColumn(values: ArrayLike<number>, encoding: Encoding): Uint8Array {
  let bytes = new Uint8Array(Math.max(16, values.length * 2));
  let length = 0;
  let previous = 0;
  for (let i = 0; i < values.length; i++) {
    const value = values[i]!;
    // Avoid bitwise operations, since times in nanoseconds soon exceed 32 bits.
    let rest = encoding === 'delta' ? zigzag(value - previous) : value;
    previous = value;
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

/** The inverse of `encodeColumn`. Fills `into` with the decoded numbers. */
export function decodeColumn<T extends Int32Array | Float64Array>(
  bytes: Uint8Array,
  into: T,
  encoding: Encoding,
): T {
  let at = 0;
  let previous = 0;
  for (let i = 0; i < into.length; i++) {
    let byte = bytes[at++]!;
    let value = byte & 127;
    for (let scale = 128; byte > 127; scale *= 128) {
      byte = bytes[at++]!;
      value += (byte & 127) * scale;
    }
    if (encoding === 'delta') {
      value = previous + (value % 2 === 0 ? value / 2 : -(value + 1) / 2);
      previous = value;
    }
    into[i] = value;
  }
  return into;
}

/** Zigzag encoding: maps 0, -1, 1, -2 ... to 0, 1, 2, 3 ... */
function zigzag(value: number): number {
  return value < 0 ? -2 * value - 1 : 2 * value;
}
