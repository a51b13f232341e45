/** Share of a message that one run of text must cover. The rest may be a binary header, as before the SQL of PostgreSQL and MySQL. */
const MOSTLY = 0.7;

/** Shorter runs of text also occur by accident in binary data. */
const SHORTEST = 12;

/** The text in the beginning of a message, or null if the message is binary. */
export function readablePart(bytes: Uint8Array): string | null {
  // The last character may be cut in two.
  const text = new TextDecoder().decode(bytes, { stream: true });
  const runs = text.split(/[^\P{Cc}\t\r\n]|\ufffd/u);
  if (runs.length === 1) return text === '' && bytes.length > 0 ? null : text;
  const longest = runs.reduce((a, b) => (b.length > a.length ? b : a));
  return longest.length >= Math.max(SHORTEST, MOSTLY * text.length) ? longest : null;
}
