// The one rule for secrets. It applies to variables of the shell and of environment files, to parameters, and to settings.

import { hasKnownFormat } from './known-formats.ts';

// Names are matched in upper snake case.

/** Names whose value is a secret even if it is an ordinary word. */
const PASSWORD =
  /PASS(WORD|WD|PHRASE)|SECRET|CREDENTIAL|MASTERAUTH|.TOKEN(?!S)|TOKEN_|(API|ACCESS|PRIVATE|SIGNING|ENCRYPTION)_?KEY|(^|_|REQUIRE|ROOT|DB|PG)(PASS|PWD?|PEPPER)(?![A-Z])/;

/** Names that ordinary settings have too, such as `key=x` or `token=fencing`. */
const CREDENTIAL =
  /(TOKENS?|KEY|AUTH|AUTHORIZATION|COOKIE|SESSION|DSN|(^|_)(SALT|LICENSE|PAT|PRIVATE|UR[LI])|(KEY|SESSION)_(ID|BASE))(_?\d+)?$/;

/** Names of settings that only concern a secret, such as `password_encryption`, and the shell's working directory. */
const ABOUT_A_SECRET =
  /_(NAME|PREFIX|DRIVER|PROVIDER|TYPE|ALGORITHM|ENCRYPTION|POLICY|HOST|DOMAIN|PATH|FILE|DIR|TTL|TIME|TIMEOUT|LIFETIME|LENGTH|TABLE|BUCKET|QUEUE|EMAIL)$|^(OLD|INIT_C)?PWD$/;

/** Names whose hexadecimal value is public, such as that of a commit. */
const IDENTIFIER = /(^|_)(ID|UUID|SHA\d*|HASH|DIGEST|CHECKSUM|COMMIT|REV|REVISION|REF|TAG|VERSION)$/;

const SWITCH = /^(on|off|yes|no|true|false|none|[01])?$/i;
const PLAIN = /^(.{0,5}|[A-Z]?[a-z]{1,14}|\.{0,2}\/\S*\.\w+)$/;
const ADDRESS = /^[a-z][\w+.:-]*:\/\//i;

/** Values that contain a credential among other text. */
const CARRIES_CREDENTIAL = [
  // The login of a URL, of Go's MySQL driver, and of Oracle's.
  /:\/\/[^/\s]*@|(^|[\s=])(?!npm:)[\w.-]+:[^\s@]+@(?!sha\d+:)[\w(/[]|^jdbc:\S+\/\S+@/,
  // An entry of a connection string, of JSON or of YAML.
  /(password|passwd|pwd|token|secret)("?=|\\?["']\s*:|: )/i,
  /[?&]\w*(key|sig|signature|code|auth|pass)=/i,
  // Flags, and the directives of Redis.
  /(^|\s)(--?[\w.-]*(password|passwd|[-.]pass|secret|token|api-?key)|(--)?(requirepass|masterauth))[ =]+[^\s-]/i,
  /(^|\s)(--user|-u)([ =]?[a-z]\w*:\S|.*\s-p(?![\d:.]+(\s|$)|[a-z][\w.-]*=)\S)/,
  /^(basic|bearer) \S{8,}$|PRIVATE KEY/i,
];

/** A user of Redis or Valkey with a password, as in `user=app on >secret`. */
const ACL_RULE = /^\w*USER (.* )?>\S/;

/** Whether a value must stay out of stored runs, which get committed and uploaded. */
export function isSecret(givenName: string, value: string): boolean {
  const name = upperSnakeCase(givenName);
  if (SWITCH.test(value)) return false;
  if (CARRIES_CREDENTIAL.some((form) => form.test(value)) || ACL_RULE.test(`${name} ${value}`)) return true;
  if (isPasswordName(name) || (/HOOK/.test(name) && ADDRESS.test(value) && value.length > 40)) return true;
  if (CREDENTIAL.test(name) && !PLAIN.test(value) && !ADDRESS.test(value)) return true;
  if (IDENTIFIER.test(name) && /^[\da-f-]+$/i.test(value)) return false;
  return (looksRandom(value) && !/_(DIR|DIRECTORY|FILE|PATH)_?$/.test(name)) || hasKnownFormat(value);
}

/** Whether every value of this name is a secret, except for switches such as `off`. */
export function isPasswordName(name: string): boolean {
  const words = upperSnakeCase(name);
  return PASSWORD.test(words) && !ABOUT_A_SECRET.test(words);
}

/** Stored specs contain names in this form, so it must not change. */
export function upperSnakeCase(name: string): string {
  return name.replace(/(?<=[a-z])(?=[A-Z])|\W+/g, '_').toUpperCase();
}

const WINDOW = 16;
const MIN_CHANGES = 5;

/**
 * Whether a value has a stretch that keeps changing between digits, lower case and upper case, as generated tokens do and as names and
 * versions do not. Paths and the digests of images are public.
 */
function looksRandom(value: string): boolean {
  if (/^(\.{0,2}\/|[A-Z]:\\)/.test(value)) return false;
  const runs = value.replace(/\bsha\d+:[\da-f]+/g, '').match(/[\w+/-]+/g) ?? [];
  return runs.some((run) => {
    const changes = [...run.matchAll(/\d(?=[a-zA-Z])|[a-z](?=[A-Z\d])|[A-Z](?=\d)/g)].map(
      ({ index }) => index,
    );
    return run.length >= WINDOW && changes.some((at, i) => changes[i + MIN_CHANGES - 1]! - at < WINDOW);
  });
}
