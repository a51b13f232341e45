import { createRequire } from 'node:module';

type StringWidth = typeof import('string-width');

// biome-ignore lint/suspicious/noControlCharactersInRegex: colours are escape sequences
const COLOURS = /\u001b\[[\d;]*m/g;

/** ASCII and the symbols that Momus prints; each takes one column. */
const NARROW_TEXT = /^[ -~\u00a0·µ×→←✓✗─│]*$/;

/** Loaded on demand: its Unicode tables take longer to load than a short command takes to run. */
let stringWidth: StringWidth['default'] | undefined;

/** How many columns a text takes in a terminal: colours and combining characters none, wide characters two. */
export function widthOf(text: string): number {
  const plain = text.replace(COLOURS, '');
  if (NARROW_TEXT.test(plain)) return plain.length;
  stringWidth ??= (createRequire(import.meta.url)('string-width') as StringWidth).default;
  return stringWidth(text);
}
