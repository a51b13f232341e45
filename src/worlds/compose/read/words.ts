/** Characters that compose reads after a backslash. */
const ESCAPED: Readonly<Record<string, string>> = { n: '\n', t: '\t' };

const CLOSES: Readonly<Record<string, string>> = { "'": "'", '"': '"', '`': '`', '(': ')' };

export interface Words {
  readonly words: readonly string[];
  /** Operators that compose leaves out: no shell reads the line, so it ends where one would begin another command. */
  readonly dropped: string;
}

/** A command written as one text, in words as compose splits them. Throws an `Error` for a quotation without an end. */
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
        throw new Error('a bracket that no shell will read');
      word = (word ?? '') + (letter === '`' || letter === '(' ? letter : '');
      open = letter;
    } else if (/[;&|<>]/.test(letter)) {
      // `2>` begins at its number.
      if (letter === '>' && /^\d$/.test(word ?? '')) word = null;
      if (word !== null) words.push(word);
      return { words, dropped: text.slice(i).trim() };
    } else word = (word ?? '') + letter;
  }
  if (open !== null) throw new Error(`a ${open} that is never closed`);
  if (word !== null) words.push(word);
  return { words, dropped: '' };
}
