import type { Key } from '../../../../histories/op.ts';

/** Momus calls its objects `x7`; Maelstrom numbers them, and programs rely on that. */
export function numberOf(key: Key): number {
  return Number(String(key).replace(/^\D+/, ''));
}

/** An object of Momus's by its number. */
export function keyOf(number: unknown): Key {
  return `x${number}`;
}
