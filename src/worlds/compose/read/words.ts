/** The backslash escapes that Compose recognizes. */
const ESCAPED: Readonly<Record<string, string>> = { n: '\n', t: '\t' };

const CLOSES: Readonly<Record<string, string>> = { "'": "'", '"': '"', '`': '`', '(': ')' };

export interface Words {
  readonly words: readonly string[];
  /** The rest of the line from the first shell operator on. Compose drops it, because no shell runs the command. */
  readonly dropped: string;
}

/** Splits a command string into words as Compose does. Throws on an unterminated quote. */
export function splitWords(text: string): Words {
  const words: string[] = [];
  let word: string | null = null;
  let open: string | null = null;
  for (let i = 0; i < text.length; i++) {
    const letter = text[i]!;
    if (letter === '\\' && open !== "'") {
      const next = text[++i] ?? '';
      word = (word ?? '') + (ESCAPED[next] ?? next);
    } else if (open !== null) {
      if (letter === CLOSES[open]) {
        if (open === '`' || open === '(') word += letter;
        open = null;
      } else word += letter;
    } else if (/\s/.test(letter)) {
      if (word !== null) words.push(word);
      word = null;
    } else if (letter in CLOSES) {
      if (letter === '(' && !String(word ?? '').endsWith('$'))
        throw new Error('unexpected parenthesis; no shell interprets this command');
      word = (word ?? '') + (letter === '`' || letter === '(' ? letter : '');
      open = letter;
    } else if (/[;&|<>]/.test(letter)) {
      // In `2>`, the digit is part of the operator.
      if (letter === '>' && /^\d$/.test(word ?? '')) word = null;
      if (word !== null) words.push(word);
      return { words, dropped: text.slice(i).trim() };
    } else word = (word ?? '') + letter;
  }
  if (open !== null) throw new Error(`unclosed ${open}`);
  if (word !== null) words.push(word);
  return { words, dropped: '' };
}
