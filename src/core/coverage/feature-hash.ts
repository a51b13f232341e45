/** Combines a hash with a value; the order matters. The constants are from xxHash32 (Collet 2012). */
export function mix(hash: number, value: number): number {
  let h = Math.imul(hash ^ value, 0x9e3779b1);
  h ^= h >>> 15;
  h = Math.imul(h, 0x85ebca77) + Math.imul(value, 0xc2b2ae3d);
  return (h ^ (h >>> 13)) | 0;
}

const MAX_CACHED = 10_000;
const nameHashes = new Map<string, number>();

/** Hashes a name, ignoring its numbers, so that `log1` and `log2` have the same hash. */
export function nameHash(name: string): number {
  const cached = nameHashes.get(name);
  if (cached !== undefined) return cached;
  let hash = 0;
  for (const char of name.replace(/\d+/g, '#')) hash = mix(hash, char.codePointAt(0)!);
  if (nameHashes.size < MAX_CACHED) nameHashes.set(name, hash);
  return hash;
}

/** Fields of an envelope that hold a nested message. */
const ENVELOPE_FIELDS: ReadonlySet<string> = new Set(['message', 'messages', 'payload']);
const MAX_DEPTH = 2;

/** Hashes the shape of a message: its type, if any, the flags that are false, and the names of its other fields. */
export function messageHash(message: unknown, depth = 0): number {
  if (typeof message !== 'object' || message === null) return 1;
  if (Array.isArray(message)) return message.length === 0 ? 2 : mix(3, messageHash(message[0], depth + 1));
  let hash = 4;
  for (const field in message) {
    const value = (message as Readonly<Record<string, unknown>>)[field];
    if (field === 'type' || field === 'f') hash = mix(hash, nameHash(String(value)));
    else if (value === false) hash = mix(hash, 5);
    else if (ENVELOPE_FIELDS.has(field) && depth < MAX_DEPTH) hash = mix(hash, messageHash(value, depth + 1));
    else hash = mix(hash, nameHash(field));
  }
  return hash;
}

/** Only this many leading characters of a string are hashed. */
const MAX_TEXT_LENGTH = 200;

/** Hashes the words of a string. Skips single letters and words with a digit, which tend to be times, IDs, addresses or binary data. */
export function textHash(text: string): number {
  let hash = 6;
  for (const word of text.slice(0, MAX_TEXT_LENGTH).match(/\w{2,}/g) ?? [])
    if (!/\d/.test(word)) hash = mix(hash, nameHash(word));
  return hash;
}
