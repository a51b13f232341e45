import { isLargeInteger } from '../../histories/json/exact-json.ts';

/** Whether a value has a shape. */
export type Matcher = (value: unknown) => boolean;

const BASIC: Readonly<Record<string, Matcher>> = {
  any: () => true,
  null: (value) => value === null || value === undefined,
  true: (value) => value === true,
  boolean: (value) => typeof value === 'boolean',
  number: (value) => typeof value === 'number' || typeof value === 'bigint' || isLargeInteger(value),
  string: (value) => typeof value === 'string',
};

/**
 * Compiles a shape into a predicate. A shape is written like a TypeScript type: `{ token: number, lease?: number }`,
 * `[offset: number, value: any][]`, `{ [account]: number }`, `"commit" | null`. Objects may have extra fields. `named`
 * defines the shapes that can be referred to by name.
 */
export function matcherOf(shape: string, named: Readonly<Record<string, string>> = {}): Matcher {
  const tokens = shape.match(/"[^"]*"|\[\]|\w+|\S/g) ?? [];
  let position = 0;
  const accept = (token: string) => tokens[position] === token && ++position > 0;
  const expect = (token: string) => {
    if (!accept(token)) throw new Error(`expected ${token} at token ${position} of ${shape}`);
  };

  function union(): Matcher {
    const options = [array()];
    while (accept('|')) options.push(array());
    return (value) => options.some((matches) => matches(value));
  }

  function array(): Matcher {
    const element = primary();
    if (!accept('[]')) return element;
    return (value) => (Array.isArray(value) || value instanceof Set) && [...value].every(element);
  }

  /** Parses `name?: shape, ...` up to the closing token. In a tuple, the names may be omitted. */
  function members(close: string): { readonly name: string; readonly matches: Matcher }[] {
    const parsed = [];
    do {
      const hasName = tokens[position + 1] === ':' || tokens[position + 1] === '?';
      const name = hasName ? tokens[position++]! : '';
      const isOptional = hasName && accept('?');
      if (hasName) expect(':');
      const inner = union();
      parsed.push({ name, matches: (value: unknown) => (value === undefined ? isOptional : inner(value)) });
    } while (accept(','));
    expect(close);
    return parsed;
  }

  function primary(): Matcher {
    if (accept('(')) {
      const inner = union();
      expect(')');
      return inner;
    }
    if (accept('[')) {
      const items = members(']');
      return (value) => Array.isArray(value) && items.every(({ matches }, i) => matches(value[i]));
    }
    if (accept('{')) return object();
    const token = tokens[position++] ?? '';
    if (token.startsWith('"')) return (value) => value === token.slice(1, -1);
    if (Object.hasOwn(named, token)) return matcherOf(named[token]!, named);
    if (!Object.hasOwn(BASIC, token)) throw new Error(`unknown name "${token}" in ${shape}`);
    return BASIC[token]!;
  }

  function object(): Matcher {
    if (!accept('[')) {
      const fields = members('}');
      return (value) => isObject(value) && fields.every(({ name, matches }) => matches(value[name]));
    }
    position++;
    for (const token of [']', ':']) expect(token);
    const entry = union();
    expect('}');
    return (value) =>
      isObject(value) && (value instanceof Map ? [...value.values()] : Object.values(value)).every(entry);
  }

  const matcher = union();
  if (position < tokens.length) throw new Error(`unexpected ${tokens[position]} in ${shape}`);
  return matcher;
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
