/** Returns a variable's value, or undefined if it is not set. */
export type Lookup = (name: string) => string | undefined;

/** A string that cannot be interpolated. */
export class InterpolationError extends Error {}

const NAMED = /^[_a-z][_a-z0-9]*/i;
const BRACED = /^([_a-z][_a-z0-9]*)(?:(:?[-+?])([\s\S]*))?$/i;

/**
 * Interpolates `$NAME`, `${NAME}`, `${NAME:-default}`, `${NAME:+alternative}` and `${NAME:?error}`. Without the colon,
 * an empty value counts as set. `$$` is a literal dollar, as is a dollar before any other character. An unset variable
 * without a default expands to '' and is reported to `onUnset`. Throws an `InterpolationError`.
 */
export function interpolate(
  text: string,
  lookup: Lookup,
  onUnset: (name: string) => void = () => {},
): string {
  let result = '';
  let rest = text;
  for (let dollar = rest.indexOf('$'); dollar !== -1; dollar = rest.indexOf('$')) {
    result += rest.slice(0, dollar);
    rest = rest.slice(dollar + 1);
    if (rest.startsWith('$')) {
      result += '$';
      rest = rest.slice(1);
    } else if (rest.startsWith('{')) {
      const end = closingBrace(rest);
      if (end === -1)
        throw new InterpolationError(
          `$${rest.split('\n', 1)[0]} has no closing brace; for a literal dollar sign, write $$`,
        );
      result += expandBraced(rest.slice(1, end), lookup, onUnset);
      rest = rest.slice(end + 1);
    } else {
      const name = NAMED.exec(rest)?.[0];
      result += name === undefined ? '$' : expandVariable(name, lookup, onUnset);
      rest = rest.slice(name?.length ?? 0);
    }
  }
  return result + rest;
}

function expandBraced(text: string, lookup: Lookup, onUnset: (name: string) => void): string {
  const [, name, operator, operand = ''] = BRACED.exec(text) ?? [];
  if (name === undefined)
    throw new InterpolationError(`\${${text}} names no variable; for a literal dollar sign, write $$`);
  const value = lookup(name);
  const isSet = value !== undefined && !(operator?.startsWith(':') && value === '');
  const expandOperand = () => interpolate(operand, lookup, onUnset);
  switch (operator?.at(-1)) {
    case '-':
      return isSet ? value : expandOperand();
    case '+':
      return isSet ? expandOperand() : (value ?? '');
    case '?':
      if (!isSet)
        throw new InterpolationError(
          `the variable ${name} is required${operand === '' ? '' : `: ${expandOperand()}`}`,
        );
      return value;
    default:
      return expandVariable(name, lookup, onUnset);
  }
}

function expandVariable(name: string, lookup: Lookup, onUnset: (name: string) => void): string {
  const value = lookup(name);
  if (value === undefined) onUnset(name);
  return value ?? '';
}

/**
 * Finds a closing brace by Compose's rules: it must be on
 * the same line, the character after each opening brace is ignored, and if no brace matches, the last one on the line
 * is used. For example, `${X:-{}` has the default `{`.
 */
function closingBrace(text: string): number {
  const line = text.split('\n', 1)[0]!;
  const matching = matchingBrace(line.replace(/\{./g, '{_'));
  return matching === -1 ? line.lastIndexOf('}') : matching;
}

/** Finds a closing brace by counting the nested braces. */
function matchingBrace(text: string): number {
  let depth = 0;
  for (let i = 0; i < text.length; i++) {
    if (text[i] === '{') depth++;
    else if (text[i] === '}' && --depth === 0) return i;
  }
  return -1;
}
