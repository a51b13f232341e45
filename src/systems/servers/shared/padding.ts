import { createHash } from 'node:crypto';
import type { Parameters } from '../toolkit.ts';

export const PADDING = {
  padding: {
    type: 'integer',
    default: 0,
    min: 0,
    max: 500_000,
    omitsDefault: true,
    about: 'maximum padding of a stored value, in bytes; sizes are drawn on a log scale',
  },
} as const satisfies Parameters;

/** Large values fill logs, blocks and buffers, and need several writes and packets each. */
export const PADDING_TUNABLE = { 'param.padding': [2_000, 200_000] } as const;

const WHITESPACE = ' \t\n\r';

/**
 * Serializes a value as JSON, preceded by up to `padding` bytes of whitespace, which `JSON.parse` ignores. The
 * whitespace is derived from a hash of the value, so equal values give equal strings and a server can still compare
 * them.
 */
export function paddedJson(value: unknown, padding = 0): string {
  const json = JSON.stringify(value);
  if (padding === 0) return json;
  const hash = createHash('sha256').update(json).digest();
  const halvings = hash[0]! % (32 - Math.clz32(padding));
  const length = Math.ceil((padding * (256 + hash[1]!)) / 2 ** (9 + halvings));
  return (
    [...hash]
      .map((byte) => WHITESPACE[byte % WHITESPACE.length])
      .join('')
      .repeat(1 + length / hash.length)
      .slice(0, length) + json
  );
}
