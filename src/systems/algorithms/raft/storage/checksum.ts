const TABLE = Int32Array.from({ length: 256 }, (_, n) => {
  let c = n;
  for (let bit = 0; bit < 8; bit++) c = c & 1 ? (c >>> 1) ^ 0xedb88320 : c >>> 1;
  return c;
});

/** A lookup table of two hex digits per byte value, because `toString(16)` would take longer than the checksum itself. */
const HEX = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, '0'));

/** Prefixes `text` with its checksum. */
export function sealed(text: string): string {
  return `${checksum(text)} ${text}`;
}

/** The inverse of `sealed`. Returns null if the checksum does not match. */
export function unsealed(sealedText: string): string | null {
  const text = sealedText.slice(9);
  return sealedText.startsWith(`${checksum(text)} `) ? text : null;
}

/** CRC-32 (IEEE 802.3) over the UTF-16 code units of `text`, as 8 hexadecimal digits. */
export function checksum(text: string): string {
  let c = ~0;
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    c = TABLE[(c ^ unit) & 0xff]! ^ (c >>> 8);
    if (unit > 0xff) c = TABLE[(c ^ (unit >>> 8)) & 0xff]! ^ (c >>> 8);
  }
  c = ~c;
  return HEX[c >>> 24]! + HEX[(c >>> 16) & 0xff]! + HEX[(c >>> 8) & 0xff]! + HEX[c & 0xff]!;
}
