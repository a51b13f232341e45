/**
 * Parses a number in EDN, Clojure's data notation: `12`, `-3.5e7`, `1.5M`, `12N`, `0x1f`. Ratios, and integers
 * beyond 2^53, are returned as strings, since a JavaScript number cannot hold them exactly.
 * Returns undefined if the token is not a number.
 */
export function ednNumber(token: string): number | string | undefined {
  const integerMatch = /^([+-]?)0*(0|[1-9]\d*)N?$/.exec(token);
  if (integerMatch !== null) {
    const [, sign, digits] = integerMatch;
    const value = Number(digits);
    if (!Number.isSafeInteger(value)) return sign === '-' ? `-${digits}` : digits;
    return sign === '-' && value !== 0 ? -value : value;
  }
  if (/^0x[\da-fA-F]{1,13}$/.test(token)) return Number(token);
  if (/^[+-]?\d+\/\d+$/.test(token)) return token.replace('+', '');
  if (/^[+-]?(\d+(?:\.\d*)?|\.\d+)([eE][+-]?\d+)?M?$/.test(token)) return Number(token.replace('M', ''));
  return undefined;
}
