import type { Call } from '../call.ts';
import { type Dialect, type Token, tokensOf } from './tokens.ts';

const MAX_TEXT = 2_000;
const MAX_TOKENS = 20_000;
const MAX_VALUE = 200;

/** A call lists at most this many parameters. */
export const MAX_PARAMETERS = 100;

/** A list of columns with this many characters is omitted. */
const LONG_LIST = 30;

const ELLIPSIS: Token = { kind: 'symbol', text: '…', isSpaced: true };

/** Returns the text and the pattern of a call: one line without comments, needless quotes and long lists of columns. */
export function describe(sql: string, dialect: Dialect): Pick<Call, 'text' | 'pattern'> {
  const tokens = withoutLongLists(tokensOf(sql, dialect, MAX_TOKENS).map(unquoted));
  while (tokens.at(-1)?.text === ';') tokens.pop();
  const isAboutLogin = tokens.some(
    ({ text }, i) =>
      /^(identified|role|user|password)$/i.test(text) &&
      (/^identified$/i.test(text) || /^(create|alter|set)$/i.test(tokens[i - 1]?.text ?? '')) &&
      !/^(update|insert)$/i.test(tokens[0]!.text),
  );
  const text = joined(tokens, ({ kind, text }) => {
    if (kind !== 'string') return text;
    return isAboutLogin ? "'…'" : text.length > MAX_VALUE ? `${truncated(text)}${text.at(-1)}` : text;
  });
  return { text: truncated(text, MAX_TEXT), pattern: truncated(patternOf(tokens), MAX_TEXT) };
}

/** Shortens a long value. */
export function truncated(text: string, length = MAX_VALUE): string {
  return text.length > length ? `${text.slice(0, length).replace(/[\ud800-\udbff]$/, '')}…` : text;
}

/** Shows a value of unknown type as text if it is printable, and in hexadecimal otherwise. */
export function textOrHex(bytes: Buffer): string {
  const text = truncated(bytes.toString('utf8', 0, 4 * MAX_VALUE + 4));
  return /[^\P{Cc}\t\n\r]|\ufffd/u.test(text) ? truncated(`\\x${bytes.toString('hex', 0, MAX_VALUE)}`) : text;
}

/** Returns an integer as a number, or as a string if a number would round it. */
export function exactInteger(value: bigint): number | string {
  return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
}

function patternOf(tokens: readonly Token[]): string {
  const text = joined(tokens, ({ kind, text }, i) => {
    // Drivers number their savepoints and cursors.
    const isGenerated = /^(savepoint|declare|close)$/i.test(tokens[i - 1]?.text ?? '') && /\d/.test(text);
    return isGenerated || kind === 'string' || kind === 'number' || kind === 'parameter' ? '?' : text;
  });
  return text
    .replace(/([=<>(,] ?)-\?/g, '$1?')
    .replace(/\?(?: ?, ?\?)+/g, '?')
    .replace(/(\([^()]{1,200}\))(?: ?, ?\1)+/g, '$1');
}

function joined(tokens: readonly Token[], textOf: (token: Token, index: number) => string): string {
  const parts = tokens.map((token, i) => `${token.isSpaced && i > 0 ? ' ' : ''}${textOf(token, i)}`);
  return parts.join('').replace(/\s+/g, ' ');
}

function unquoted(token: Token): Token {
  const isPlain = token.kind === 'name' && /^(["`])[a-z_][\w$]*\1$/i.test(token.text);
  return isPlain ? { ...token, text: token.text.slice(1, -1) } : token;
}

/** Replaces the long lists that follow SELECT and RETURNING, unless they contain a query. */
function withoutLongLists(tokens: readonly Token[]): Token[] {
  const kept: Token[] = [];
  let list: { start: number; isReturned: boolean; length: number; depth: number; commas: number } | undefined;
  const endList = (): void => {
    if (list !== undefined && list.commas > 0 && list.length >= LONG_LIST)
      kept.splice(list.start, Infinity, ELLIPSIS);
    list = undefined;
  };
  for (const token of tokens) {
    const word = token.kind === 'word' || token.kind === 'symbol' ? token.text.toLowerCase() : '';
    if (list?.depth === 0 && (word === 'from' || (list.isReturned && (word === ')' || word === ';'))))
      endList();
    kept.push(token);
    if (word === 'select' || word === 'returning')
      list = { start: kept.length, isReturned: word === 'returning', length: 0, depth: 0, commas: 0 };
    else if (word === ';' || (word === ')' && list?.depth === 0)) list = undefined;
    else if (list !== undefined) {
      list.length += token.text.length + Number(token.isSpaced);
      list.depth += Number(word === '(') - Number(word === ')');
      list.commas += Number(word === ',' && list.depth === 0);
    }
  }
  if (list?.isReturned) endList();
  return kept;
}
