export const DATABASE = 'momus';

/**
 * Keys are spread over two collections, so that transactions span collections as well as shards. Every document is
 * `{ _id: key, value }`.
 */
export const COLLECTIONS = ['even', 'odd'] as const;

/** The collection that holds a key. Consecutive keys mostly alternate. */
export function collectionOf(key: unknown): string {
  const sum = [...String(key)].reduce((total, character) => total + character.charCodeAt(0), 0);
  return COLLECTIONS[sum % COLLECTIONS.length]!;
}
