/**
 * Characters that a terminal, a log or an editor interprets instead of displaying: control characters, bidirectional controls,
 * line separators, byte order marks, lone surrogates and noncharacters.
 */
const UNPRINTABLE = /[\p{Cc}\p{Cs}\p{Bidi_Control}\u2028\u2029\uFEFF\uFFFE\uFFFF]/gu;

const SHORT_ESCAPES: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r', '\t': '\\t' };

/** Makes untrusted text safe to display on one line, by escaping special characters as in JSON: `\n`, `\u001b`. */
export function printable(text: string): string {
  return text.replace(UNPRINTABLE, escaped);
}

/** Escapes as `printable` does, but keeps line breaks. */
export function printableLines(text: string): string {
  return text.split('\n').map(printable).join('\n');
}

/** Escapes a character in JSON syntax, so that escaping it inside JSON text preserves the meaning. */
export function escaped(character: string): string {
  return SHORT_ESCAPES[character] ?? `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
}

/** Strips ANSI colour codes from a line. */
export function withoutColours(line: string): string {
  return line.includes('\u001b') ? line.replace(COLOUR, '') : line;
}

// biome-ignore lint/suspicious/noControlCharactersInRegex: ANSI colour codes begin with ESC
const COLOUR = /\u001b\[[\d;]*m/g;
