import { createRequire } from 'node:module';

type StringWidth = typeof import('string-width');

// biome-ignore lint/suspicious/noControlCharactersInRegex: colours are escape sequences
const COLOURS = /\u001b\[[\d;]*m/g;

/**
 * ASCII and the symbols that Momus prints (· µ × → ← ✓ ✗ ─ │); each takes one column. The escapes keep the bundle of
 * `momus check` in ASCII, which Node.js decodes faster.
 */
const NARROW_TEXT = /^[ -~\u00a0\u00b7\u00b5\u00d7\u2192\u2190\u2713\u2717\u2500\u2502]*$/;

/** Loaded on demand: its Unicode tables take longer to load than a short command takes to run. */
let stringWidth: StringWidth['default'] | undefined;

/** How many columns a text takes in a terminal: colours and combining characters none, wide characters two. */
export function widthOf(text: string): number {
  const plain = text.replace(COLOURS, '');
  if (NARROW_TEXT.test(plain)) return plain.length;
  stringWidth ??= (createRequire(import.meta.url)('string-width') as StringWidth).default;
  return stringWidth(text);
}
