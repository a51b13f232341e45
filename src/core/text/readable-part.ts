/**
 * The fraction of a message that one run of text must cover. The rest may be a binary header, such as the header
 * before SQL in PostgreSQL and MySQL.
 */
const MIN_TEXT_SHARE = 0.7;

/** The minimum length of that run, since short runs of text also occur by accident in binary data. */
const MIN_TEXT_LENGTH = 12;

/** Returns the readable text in the first bytes of a message, or null if the message is binary. */
export function readablePart(bytes: Uint8Array): string | null {
  // Decode as a stream, because the last character may be cut off.
  const text = new TextDecoder().decode(bytes, { stream: true });
  const runs = text.split(/[^\P{Cc}\t\r\n]|\ufffd/u);
  if (runs.length === 1) return text === '' && bytes.length > 0 ? null : text;
  const longest = runs.reduce((a, b) => (b.length > a.length ? b : a));
  return longest.length >= Math.max(MIN_TEXT_LENGTH, MIN_TEXT_SHARE * text.length) ? longest : null;
}
