import { unescape as percentDecoded } from 'node:querystring';
import { ENCODINGS } from './encodings.ts';

/** A secret, or a confidential part of it, in one encoding. */
export interface Pattern {
  /** Its placeholder without the angle brackets, such as `secret:API_TOKEN:base64`. */
  readonly label: string;
  readonly text: string;
  /** The number of characters of `text` per character of the secret. */
  readonly expansion: number;
  /** Whether fragments in the middle of other text are redacted too. Most fragments of a URL are public. */
  readonly hasSecretFragments: boolean;
  /** Whether it could also be the name of a field or a host. */
  readonly isOrdinary: boolean;
}

/** Shorter text occurs everywhere by coincidence. */
export const MIN_LENGTH = 4;

const LONGER_THAN_NAMES = 16;

/** Settings and default passwords. Redacting them would garble reports, and the context would reveal them anyway. */
const TRIVIAL =
  /^(\d{1,5}|true|false|null|none|test|user|root|admin|guest|pass|password|secret|token|postgres|mysql|redis)$/i;

const ADDRESS = /^[a-z][\w+.:-]*:\/\/(?:([^/\s:]*)(?::([^/\s]*))?@)?[^/?]*(.*)$/is;
const SETTING = /(?:password|pwd|token|secret|key)"?\s*[=:]\s*(?:"([^"]+)|'([^']+)|([^\s;&]+))/gi;

/** Whether a text is too long or too irregular to be a word, a name or a number by coincidence. */
export function isDistinctive(text: string): boolean {
  return (
    text.length >= LONGER_THAN_NAMES || (text.length >= 6 && !/^(?:[A-Z]?[a-z_ ./:-]*|[\d.-]*)$/.test(text))
  );
}

/** Returns the patterns of a secret variable. */
export function patternsOfVariable(name: string, value: string): Pattern[] {
  return Object.entries(partsOf(value)).flatMap(([part, text]) =>
    patternsOf(
      `secret:${encodeURIComponent(name)}${part}`,
      text,
      Object.keys(ENCODINGS),
      !ADDRESS.test(text),
    ),
  );
}

/** Returns the patterns of a value from a credential header. Different tokens of one service often share fragments. */
export function patternsOfCredential(label: string, value: string): Pattern[] {
  if (!isDistinctive(value)) return [];
  return patternsOf('', value, ['', 'url', 'json'], false).map((pattern) => ({
    ...pattern,
    label,
    isOrdinary: value.length < LONGER_THAN_NAMES,
  }));
}

function patternsOf(
  label: string,
  value: string,
  encodings: readonly string[],
  hasSecretFragments: boolean,
): Pattern[] {
  if (value.length < MIN_LENGTH || TRIVIAL.test(value)) return [];
  return encodings
    .map((encoding) => ({ encoding, text: ENCODINGS[encoding]!(value) }))
    .filter(({ text }, i, all) => all.findIndex((other) => other.text === text) === i)
    .map(({ encoding, text }) => ({
      label: encoding === '' ? label : `${label}:${encoding}`,
      text,
      expansion: /^(hex|base64)/.test(encoding) ? text.length / value.length : 1,
      hasSecretFragments,
      isOrdinary: !isDistinctive(text),
    }));
}

/** A value and the parts of it that programs send separately, such as the password of a URL, by the suffix of their labels. */
function partsOf(value: string): Record<string, string> {
  const [address, user = '', password, target = ''] = ADDRESS.exec(value) ?? [];
  const login = address === undefined ? (/^[\w.@-]+[: ](\S+)$/.exec(value)?.[1] ?? '') : (password ?? user);
  const tokens = [
    ...[...value.matchAll(SETTING)].map(([, double, single, bare]) => double ?? single ?? bare!),
    // The passwords in an ACL rule of Redis.
    ...[...value.matchAll(/(?:^| )>(\S+)/g)].map(([, token]) => token!),
    // The URL of a webhook has its token in the path.
    ...target.split(/[/?&=]/).filter((segment) => segment.length >= 8 && isDistinctive(segment)),
  ];
  return {
    '': value.trim(),
    '.password': percentDecoded(login),
    ...Object.fromEntries(tokens.map((token, i) => [`.token${i + 1}`, percentDecoded(token)])),
  };
}
