import { UsageError } from '../../../core/errors/usage-error.ts';
import { Findings } from './findings.ts';
import { InterpolationError, interpolate, type Lookup } from './interpolate.ts';

const COMMENT_OR_SPACE = /^(?:\s+|#[^\n]*)+/;
const NAME = /^(?:export[^\S\n]+)?([\p{L}\p{N}_.\-[\]]+)[^\S\n]*(?:([=:])[^\S\n]*|(?=\n|$))/u;
/** Quoted values may span lines and contain escaped quotes. */
const QUOTED = { "'": /^'((?:\\[\s\S]|[^'\\])*)'/, '"': /^"((?:\\[\s\S]|[^"\\])*)"/ } as const;
const ESCAPES = /\\(?:([abfnrtv"\\$])|0([0-7]{0,3}))/g;
const LETTERS: Readonly<Record<string, string>> = {
  a: '\x07',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
  // Interpolation later turns `$$` into a literal `$`.
  $: '$$',
};

export interface DotEnvOptions {
  /** Gets a note for each unset variable without a default. */
  readonly findings?: Findings;
  /** The variables of earlier files. */
  readonly earlier?: Readonly<Record<string, string>>;
}

/**
 * Parses `.env` or an `env_file` as Compose does. Bare and double-quoted values may refer to variables defined earlier
 * or provided by `lookup`. A name without a value gets its value from `lookup`.
 * Throws a `UsageError` with the line number.
 */
export function readDotEnv(
  text: string,
  file: string,
  lookup: Lookup,
  { findings = new Findings(), earlier = {} }: DotEnvOptions = {},
): Record<string, string> {
  const variables: Record<string, string> = Object.assign(Object.create(null), earlier);
  const lookupAny: Lookup = (name) => lookup(name) ?? variables[name];
  let rest = text.replaceAll('\r\n', '\n').replace(/^\uFEFF/, '');
  const place = () => `${file}:${text.split('\n').length - rest.split('\n').length + 1}`;
  const fail = (why: string): never => {
    throw new UsageError(`${place()}: ${why}`);
  };
  const expand = (value: string): string => {
    try {
      return interpolate(value, lookupAny, (name) => findings.noteUnset(place(), name));
    } catch (error) {
      if (error instanceof InterpolationError) return fail(error.message);
      throw error;
    }
  };
  for (;;) {
    rest = rest.replace(COMMENT_OR_SPACE, '');
    if (rest === '') return variables;
    const [whole, name, separator] = NAME.exec(rest) ?? fail('expected NAME=value');
    rest = rest.slice(whole!.length);
    if (separator === undefined) {
      const value = lookup(name!);
      if (value !== undefined) variables[name!] = value;
      continue;
    }
    const quote = rest[0];
    if (quote === "'" || quote === '"') {
      const [quoted, value] =
        QUOTED[quote].exec(rest) ?? fail(`the value of ${name} has no closing ${quote}`);
      variables[name!] = quote === '"' ? expand(unescaped(value!)) : value!.replaceAll("\\'", "'");
      rest = rest.slice(quoted!.length);
    } else {
      const line = rest.split('\n', 1)[0]!;
      variables[name!] = expand(line.split(' #', 1)[0]!.trimEnd());
      rest = rest.slice(line.length);
    }
  }
}

/** Reads an `env_file` with `format: raw`, as `docker run --env-file` does: a value is the rest of its line, with any quotes, `$` and `#`. */
export function readRawEnv(text: string, file: string, lookup: Lookup): Record<string, string> {
  const variables: Record<string, string> = Object.create(null);
  for (const [i, whole] of text
    .replace(/^\uFEFF/, '')
    .split(/\r?\n/)
    .entries()) {
    const line = whole.trimStart();
    if (line === '' || line.startsWith('#')) continue;
    const [, name, assigned] = /^([^=\s]+)(?:=(.*))?$/s.exec(line) ?? [];
    if (name === undefined) throw new UsageError(`${file}:${i + 1}: expected NAME=value`);
    const value = assigned ?? lookup(name);
    if (value !== undefined) variables[name] = value;
  }
  return variables;
}

function unescaped(text: string): string {
  return text.replace(ESCAPES, (_, letter?: string, octal?: string) =>
    letter === undefined
      ? String.fromCharCode(Number.parseInt(octal || '0', 8))
      : (LETTERS[letter] ?? letter),
  );
}
