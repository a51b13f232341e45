/** Parses JSON without losing precision: integers beyond 2^53, which `JSON.parse` would round, are kept as strings. */
export class ExactJson {
  /** How many integers were kept as strings. */
  private largeIntegers = 0;

  /** Returns undefined for invalid JSON. Set `mayBeLarge` to false if the text certainly has no integer beyond 2^53. */
  parse(text: string, mayBeLarge = true): unknown {
    const exact = mayBeLarge && hasLongNumber(text) ? this.quoteLargeIntegers(text) : text;
    try {
      return JSON.parse(exact);
    } catch {
      return undefined;
    }
  }

  /** Returns a warning if any integers were kept as strings. */
  warning(): string | undefined {
    if (this.largeIntegers === 0) return undefined;
    const which = this.largeIntegers === 1 ? 'an integer' : `${this.largeIntegers} integers`;
    return `${which} beyond 2^53, which a number can't represent exactly, are read as strings`;
  }

  /** Quotes the integers that would be rounded, so that distinct values stay distinct. Times may be rounded. */
  private quoteLargeIntegers(text: string): string {
    let previousToken = '';
    return text.replace(STRING_OR_INTEGER, (token) => {
      const isTime = previousToken === '"time"';
      previousToken = token;
      if (isTime || !isLargeInteger(token)) return token;
      this.largeIntegers++;
      return `"${token}"`;
    });
  }
}

/** Whether a value is the text of an integer that a number would round. Histories record such an integer as this text. */
export function isLargeInteger(value: unknown): value is string {
  return typeof value === 'string' && /^-?[1-9]\d{15,}$/.test(value) && String(Number(value)) !== value;
}

/** Like `JSON.parse`, but keeps every large integer as a string, and adds it to `seen`. */
export function parseExactly(text: string, seen?: Set<string>): unknown {
  // Parse the original first, so that an error has the right position.
  const rounded: unknown = JSON.parse(text);
  if (!hasLongNumber(text)) return rounded;
  return JSON.parse(
    text.replace(STRING_OR_INTEGER, (token) => {
      if (!isLargeInteger(token)) return token;
      seen?.add(token);
      return `"${token}"`;
    }),
  );
}

/** The inverse of `parseExactly`: writes the strings that are in `integers` as numbers, unless they name a field. */
export function stringifyExactly(value: unknown, integers: ReadonlySet<string>): string {
  const text = JSON.stringify(value);
  if (integers.size === 0) return text;
  return text.replace(STRING_OR_INTEGER, (token, at: number) =>
    token[0] === '"' && text[at + token.length] !== ':' && integers.has(token.slice(1, -1))
      ? token.slice(1, -1)
      : token,
  );
}

/** An integer beyond 2^53 has at least this many digits. */
export const LONG = 16;

/**
 * Whether the text has `LONG` consecutive digits. Such a run cannot fit between two probes that are `LONG` apart,
 * so only every `LONG`th position is probed.
 */
export function hasLongNumber(text: string): boolean {
  for (let i = LONG - 1; i < text.length; i += LONG) {
    if (!isDigit(text.charCodeAt(i))) continue;
    let first = i;
    while (isDigit(text.charCodeAt(first - 1))) first--;
    let last = i;
    while (isDigit(text.charCodeAt(last + 1))) last++;
    if (last - first + 1 >= LONG) return true;
  }
  return false;
}

function isDigit(code: number): boolean {
  return code >= 48 && code <= 57;
}

/** The pattern of a string, which may be unterminated. A loop over its escapes would overflow the stack for a long string. */
export const JSON_STRING = /".*?(?:(?<!\\)(?:\\\\)*"|$)/.source;

/**
 * Matches a whole string, so that digits in it are skipped, or an integer that is not part of a fraction or an exponent.
 */
const STRING_OR_INTEGER = new RegExp(String.raw`${JSON_STRING}|(?<![\w.+-])-?\d+(?![\w.+-])`, 'gs');

/** Returns the syntax error that `JSON.parse` reports for the text. */
export function jsonSyntaxError(text: string): string {
  try {
    JSON.parse(text);
    return '';
  } catch (error) {
    return (error as Error).message;
  }
}
