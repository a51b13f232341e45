import { isDistinctive } from './patterns.ts';

const NAME =
  /(?:proxy-)?authorization|(?:set-)?cookie|(?:x-[a-z-]{0,30})?api-key|x-apikey|private-token|x-[a-z-]{0,30}(?:token|secret|password)/;
const WHOLE_NAME = new RegExp(`^(?:${NAME.source})$`, 'i');

/** A header as HTTP, JSON, `util.inspect` and Python print it. */
const PRINTED = new RegExp(
  String.raw`((?:\b|(?<=\\n))(${NAME.source})(?::|\\?["'](?:[:,]| =>)) ?(?:\[ ?)?(?:\\?["'])?)([^\r\n"'\\]+)`,
  'gi',
);

/** A printed list of `Set-Cookie` values, which may span lines, and the start of each value in such a list. */
const COOKIE_LIST = /set-cookie\\?["']?(?:[:,]| =>) ?\[[^\]]*/gi;
const LISTED_COOKIE = /(["'][\w.$-]+=(?:\\?")?)([^\s;,"'\\]+)/g;

/** Returns the placeholder for a credential. */
type Conceal = (credential: string) => string;

export function isCredentialHeader(name: string): boolean {
  return WHOLE_NAME.test(name);
}

/** Whether a field is the place of a generated value in a credential header of a response, such as `.headers.set-cookie sid#0`. */
export function isCredentialPlace(field: string): boolean {
  return field.startsWith('.headers.') && isCredentialHeader(/^\.headers\.(\S+) /.exec(field)?.[1] ?? '');
}

/**
 * Redacts the value of a credential header, except for its scheme and the names and attributes of cookies. Unless `isCertain`, it may
 * be other data, such as `authorization: declined`, and is redacted only if it looks like a credential.
 */
export function redactHeader(name: string, value: string, isCertain: boolean, conceal: Conceal): string {
  const redact = (_: string, prefix: string, credential: string) => prefix + conceal(credential);
  if (/^set-cookie$/i.test(name)) return value.replace(/^([^\s=;]+=)([^\s;]+)/, redact);
  if (/^cookie$/i.test(name)) return value.replace(/((?:^|; ?)[^\s=;]+=)([^\s;]+)/gy, redact);
  if (isCertain) return value.replace(/^([\w-]+ +|)(.+)/, redact);
  return value.replace(/^([\w-]+ +|)([^\s,{}[\]]+)/, (all, scheme: string, credential: string) => {
    if (/^(basic|bearer) /i.test(scheme) || looksRandom(credential)) return scheme + conceal(credential);
    const first = scheme.trimEnd();
    return looksRandom(first) ? conceal(first) + all.slice(first.length) : all;
  });
}

/** Redacts the credential headers that a text quotes. */
export function redactPrintedHeaders(text: string, conceal: Conceal): string {
  const header = new RegExp(PRINTED);
  let redacted = text.replace(COOKIE_LIST, (list) =>
    list.replace(LISTED_COOKIE, (_, prefix: string, value: string) => prefix + conceal(value)),
  );
  for (let match = header.exec(redacted); match !== null; match = header.exec(redacted)) {
    const [, prefix = '', name = '', value = ''] = match;
    const start = match.index + prefix.length;
    const replacement = redactHeader(name, value, false, conceal);
    redacted = redacted.slice(0, start) + replacement + redacted.slice(start + value.length);
    // The same line may have further headers.
    header.lastIndex = start;
  }
  return redacted;
}

function looksRandom(word: string): boolean {
  return isDistinctive(word) && !/^[A-Z_]+$/.test(word);
}
