/** Tokens of SQL. The group is the `$tag$` around the body of a function. */
const TOKENS =
  /--[^\n]*|\/\*[\s\S]*?\*\/|\be?'(?:[^']|'')*'|'(?:[^']|'')*'|(\$\w*\$)[\s\S]*?\1|"(?:[^"]|"")*"|\$?\d[\w.]*|[a-z_\u0080-\uffff][\w$\u0080-\uffff]*|\S/gi;

/** Stands for a number, a text or a parameter. */
export const VALUE = '?';

/**
 * Splits SQL into its statements, each a list of words: names and key words in lower case, names in quotes with them, punctuation one by one. Bodies of
 * functions are one word.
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

/** Reads the name that begins at a word, without its schema, and finds where it ends; undefined: there is none. */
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
