export type Dialect = 'postgres' | 'mysql';

/** A token of SQL. A `name` is a quoted identifier, and a `word` is a keyword or an identifier without quotes. */
export interface Token {
  readonly kind: 'word' | 'name' | 'string' | 'number' | 'parameter' | 'symbol';
  readonly text: string;
  /** Whether white space or a comment precedes the token. */
  readonly isSpaced: boolean;
}

const NUMBER = /(?:0x[\da-f]+|(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?)(?![\w$])/iy;
const WORD = /[\w$\u0080-\uffff]+/y;
const DOLLAR_QUOTE = /\$(?:[a-z_]\w*)?\$/iy;
const PARAMETER = { postgres: /\$\d+/y, mysql: /\?/y };
const SPACE = { postgres: /\s+|--[^\n]*/y, mysql: /\s+|(?:--(?!\S)|#)[^\n]*/y };

/** MySQL runs the code in such a comment. */
const CONDITIONAL_COMMENT = /\/\*M?!\d*/y;

/** Splits SQL into tokens, without its comments. It accepts any text, and stops after `limit` tokens. */
export function tokensOf(sql: string, dialect: Dialect, limit = Number.POSITIVE_INFINITY): Token[] {
  const tokens: Token[] = [];
  const isMysql = dialect === 'mysql';
  let [at, isSpaced, isConditional] = [0, false, false];
  const endOf = (pattern: RegExp): number => {
    pattern.lastIndex = at;
    return pattern.test(sql) ? pattern.lastIndex : 0;
  };
  const endOfSpace = (): number => {
    if (sql.startsWith('/*', at)) {
      const end = isMysql ? endOf(CONDITIONAL_COMMENT) : 0;
      isConditional ||= end > 0;
      return end || endOfComment(sql, at, !isMysql);
    }
    if (!isConditional || !sql.startsWith('*/', at)) return endOf(SPACE[dialect]);
    isConditional = false;
    return at + 2;
  };
  const next = (): readonly [Token['kind'], number] => {
    const first = sql[at]!;
    if (first === (isMysql ? '`' : '"')) return ['name', endOfQuoted(sql, at, false)];
    if (first === "'" || first === '"') return ['string', endOfQuoted(sql, at, isMysql)];
    if (sql[at + 1] === "'" && /[benx]/i.test(first))
      return ['string', endOfQuoted(sql, at + 1, isMysql || /e/i.test(first))];
    if (first === '$' && !isMysql && endOf(DOLLAR_QUOTE) > 0) {
      const quote = sql.slice(at, DOLLAR_QUOTE.lastIndex);
      const end = sql.indexOf(quote, at + quote.length);
      return ['string', end < 0 ? sql.length : end + quote.length];
    }
    if (endOf(PARAMETER[dialect]) > 0) return ['parameter', PARAMETER[dialect].lastIndex];
    if (endOf(NUMBER) > 0) return ['number', NUMBER.lastIndex];
    return endOf(WORD) > 0 ? ['word', WORD.lastIndex] : ['symbol', at + 1];
  };
  while (at < sql.length && tokens.length < limit) {
    const afterSpace = endOfSpace();
    if (afterSpace > 0) [at, isSpaced] = [afterSpace, true];
    else {
      const [kind, end] = next();
      tokens.push({ kind, text: sql.slice(at, end), isSpaced });
      [at, isSpaced] = [end, false];
    }
  }
  return tokens;
}

function endOfQuoted(sql: string, start: number, hasEscapes: boolean): number {
  const quote = sql[start];
  for (let at = start + 1; at < sql.length; at++)
    if (hasEscapes && sql[at] === '\\') at++;
    else if (sql[at] === quote && sql[++at] !== quote) return at;
  return sql.length;
}

function endOfComment(sql: string, start: number, canNest: boolean): number {
  for (let at = start + 2, depth = 1; at < sql.length; at++)
    if (sql.startsWith('*/', at)) {
      if (--depth === 0) return at + 2;
      at++;
    } else if (canNest && sql.startsWith('/*', at)) [depth, at] = [depth + 1, at + 1];
  return sql.length;
}
