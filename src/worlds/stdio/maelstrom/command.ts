/** Splits a command line into words. A quoted string is one word. */
export function wordsOf(text: string): string[] {
  const words = text.matchAll(/"((?:[^"\\]|\\.)*)"|'([^']*)'|\S+/g);
  return [...words].map(
    ([whole, doubleQuoted, singleQuoted]) => doubleQuoted?.replace(/\\(.)/g, '$1') ?? singleQuoted ?? whole,
  );
}

/** Joins words into a command line. The inverse of `wordsOf`. */
export function lineOf(words: readonly string[]): string {
  return words
    .map((word) => (/^[^\s"'\\]+$/.test(word) ? word : `"${word.replace(/["\\]/g, '\\$&')}"`))
    .join(' ');
}
