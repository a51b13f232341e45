/** The backslash escapes that Compose recognizes. */
const ESCAPED: Readonly<Record<string, string>> = { n: '\n', t: '\t' };

const CLOSERS: Readonly<Record<string, string>> = { "'": "'", '"': '"', '`': '`', '(': ')' };

export interface Words {
  readonly words: readonly string[];
  /** The rest of the line from the first shell operator on. Compose drops it, because no shell runs the command. */
  readonly dropped: string;
}

/** Splits a command string into words as Compose does. Throws on an unterminated quote. */
export function splitWords(text: string): Words {
  const words: string[] = [];
  let word: string | null = null;
  let opener: string | null = null;
  for (let i = 0; i < text.length; i++) {
    const char = text[i]!;
    if (char === '\\' && opener !== "'") {
      const next = text[++i] ?? '';
      word = (word ?? '') + (ESCAPED[next] ?? next);
    } else if (opener !== null) {
      if (char === CLOSERS[opener]) {
        if (opener === '`' || opener === '(') word += char;
        opener = null;
      } else word += char;
    } else if (/\s/.test(char)) {
      if (word !== null) words.push(word);
      word = null;
    } else if (char in CLOSERS) {
      if (char === '(' && !String(word ?? '').endsWith('$'))
        throw new Error('unexpected parenthesis; no shell interprets this command');
      word = (word ?? '') + (char === '`' || char === '(' ? char : '');
      opener = char;
    } else if (/[;&|<>]/.test(char)) {
      // In `2>`, the digit is part of the operator.
      if (char === '>' && /^\d$/.test(word ?? '')) word = null;
      if (word !== null) words.push(word);
      return { words, dropped: text.slice(i).trim() };
    } else word = (word ?? '') + char;
  }
  if (opener !== null) throw new Error(`unclosed ${opener}`);
  if (word !== null) words.push(word);
  return { words, dropped: '' };
}
