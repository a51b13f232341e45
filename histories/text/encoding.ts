/** The error for a file in another encoding. */
export const NOT_UTF8 = 'is not UTF-8; save the file as UTF-8';

/** Whether a file has a zero byte in its first character. UTF-16 without a byte order mark does, and can otherwise be valid UTF-8. */
export function startsWithNul(bytes: Uint8Array): boolean {
  return bytes.subarray(0, 2).includes(0);
}
