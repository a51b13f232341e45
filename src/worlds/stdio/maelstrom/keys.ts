import type { Key } from '../../../../histories/op.ts';

/** Converts a Momus key such as `x7` to a number, because Maelstrom programs expect numeric keys. */
export function numberOf(key: Key): number {
  return Number(String(key).replace(/^\D+/, ''));
}

/** Converts a Maelstrom key to a Momus key. */
export function keyOf(number: unknown): Key {
  return `x${number}`;
}
