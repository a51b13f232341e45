/** Matches SQL tokens. The capture group is the `$tag$` around a function body. */
const TOKENS =
  /--[^\n]*|\/\*[\s\S]*?\*\/|\be?'(?:[^']|'')*'|'(?:[^']|'')*'|(\$\w*\$)[\s\S]*?\1|"(?:[^"]|"")*"|\$?\d[\w.]*|[a-z_\u0080-\uffff][\w$\u0080-\uffff]*|\S/gi;

/** The placeholder for a number, string or parameter. */
export const VALUE = '?';

/**
 * Splits SQL into statements, each a list of words. Names and keywords are lower-cased, quoted names keep their quotes,
 * each punctuation character is a word, and so is a whole function body.
 */
export function statementsIn(sql: string): string[][] {
  const statements: string[][] = [[]];
  for (const [token, dollars] of sql.matchAll(TOKENS)) {
    if (token.startsWith('--') || token.startsWith('/*')) continue;
    if (token === ';') statements.push([]);
    else statements.at(-1)!.push(dollars === undefined ? wordOf(token) : token.toLowerCase());
  }
  return statements.filter(({ length }) => length > 0);
}

function wordOf(token: string): string {
  if (token.startsWith('"')) return token;
  return /^\$?\d|'$/.test(token) ? VALUE : token.toLowerCase();
}

/**
 * Parses the name at index `at`, dropping its schema. Returns it with the index after it, or undefined if there is no
 * name.
 */
export function nameAt(words: readonly string[], at: number): { name: string; end: number } | undefined {
  let end = at;
  while (words[end + 1] === '.') end += 2;
  const word = words[end];
  if (word === undefined || !/^["a-z_\u0080-\uffff]/.test(word)) return undefined;
  return { name: unquoted(word), end: end + 1 };
}

export function unquoted(word: string): string {
  return word.replace(/^"|"$/g, '');
}
