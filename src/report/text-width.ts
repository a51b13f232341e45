import { createRequire } from 'node:module';

type StringWidth = typeof import('string-width');

// biome-ignore lint/suspicious/noControlCharactersInRegex: colours are escape sequences
const COLOURS = /\u001b\[[\d;]*m/g;

/**
 * Matches text that consists of ASCII and the symbols that Momus prints (· µ × → ← ✓ ✗ ─ │), each of which takes one column. The
 * symbols are escaped to keep the bundle of `momus check` in ASCII, which Node.js decodes faster.
 */
const NARROW_TEXT = /^[ -~\u00a0\u00b7\u00b5\u00d7\u2192\u2190\u2713\u2717\u2500\u2502]*$/;

/** Loaded on demand: its Unicode tables take longer to load than a short command takes to run. */
let stringWidth: StringWidth['default'] | undefined;

/** The number of terminal columns that text takes. Colours and combining characters take no column, and wide characters take two. */
export function widthOf(text: string): number {
  const plain = text.replace(COLOURS, '');
  if (NARROW_TEXT.test(plain)) return plain.length;
  stringWidth ??= (createRequire(import.meta.url)('string-width') as StringWidth).default;
  return stringWidth(text);
}
