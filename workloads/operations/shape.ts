/** Whether a value has a shape. */
export type Matcher = (value: unknown) => boolean;

const BASIC: Readonly<Record<string, Matcher>> = {
  any: () => true,
  null: (value) => value === null || value === undefined,
  true: (value) => value === true,
  boolean: (value) => typeof value === 'boolean',
  number: (value) => typeof value === 'number' || typeof value === 'bigint',
  string: (value) => typeof value === 'string',
};

/**
 * Compiles a shape, which is written like a TypeScript type: `{ token: number, lease?: number }`, `[offset: number, value: any][]`,
 * `{ [account]: number }`, `"commit" | null`. Objects may have further fields. `named` has the shapes that it refers to by name.
 */
export function matcherOf(shape: string, named: Readonly<Record<string, string>> = {}): Matcher {
  const tokens = shape.match(/"[^"]*"|\[\]|\w+|\S/g) ?? [];
  let at = 0;
  const accept = (token: string) => tokens[at] === token && ++at > 0;
  const expect = (token: string) => {
    if (!accept(token)) throw new Error(`expected ${token} at token ${at} of ${shape}`);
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
    const all = [];
    do {
      const hasName = tokens[at + 1] === ':' || tokens[at + 1] === '?';
      const name = hasName ? tokens[at++]! : '';
      const isOptional = hasName && accept('?');
      if (hasName) expect(':');
      const inner = union();
      all.push({ name, matches: (value: unknown) => (value === undefined ? isOptional : inner(value)) });
    } while (accept(','));
    expect(close);
    return all;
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
    const token = tokens[at++] ?? '';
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
    at++;
    for (const token of [']', ':']) expect(token);
    const entry = union();
    expect('}');
    return (value) =>
      isObject(value) && (value instanceof Map ? [...value.values()] : Object.values(value)).every(entry);
  }

  const matcher = union();
  if (at < tokens.length) throw new Error(`unexpected ${tokens[at]} in ${shape}`);
  return matcher;
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
