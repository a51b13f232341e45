/** The words of a command line: what stands in quotes is one. */
export function wordsOf(text: string): string[] {
  const words = text.matchAll(/"((?:[^"\\]|\\.)*)"|'([^']*)'|\S+/g);
  return [...words].map(([whole, doubly, singly]) => doubly?.replace(/\\(.)/g, '$1') ?? singly ?? whole);
}

/** A command line from which `wordsOf` reads these words. */
export function lineOf(words: readonly string[]): string {
  return words
    .map((word) => (/^[^\s"'\\]+$/.test(word) ? word : `"${word.replace(/["\\]/g, '\\$&')}"`))
    .join(' ');
}
