import { createRequire } from 'node:module';
import { isSecret } from '../spec/secrets.ts';
import { isDistinctive } from './patterns.ts';

export type Variable = readonly [name: string, value: string];

/** Names whose value is a secret even if it is an ordinary word. */
const CREDENTIAL_NAME =
  /(pass(word|wd|phrase)?|pwd?|secret|token|(api|secret|access|private)_?key|salt|pepper)$/i;

/** Names of settings that only concern a secret, such as `SESSION_COOKIE_NAME`. */
const SETTING_NAME =
  /_(name|header|prefix|driver|provider|type|algorithm|host|domain|path|file|dir|ttl|table|bucket|queue|email)$/i;

const URL_PARTS = /^[a-z][\w+.:-]*:\/\/(?:([^/\s:@]*)(?::([^/\s]*))?@)?([^/?]*)/i;

/**
 * Returns the secrets in the text of an environment file. Such a file holds a service's whole configuration, so addresses and
 * ordinary words do not count merely because of their names: redacting `SESSION_STORE=database` would garble reports.
 */
export function secretsIn(text: string): Variable[] {
  const variables = variablesIn(text);
  const secrets = new Set(variables.filter(isConfidential));
  const publicWords = new Set(
    variables.flatMap((variable) => {
      const [name, value] = variable;
      if (URL_PARTS.test(value)) return value.replace(URL_PARTS, '$1/$3').split(/[/:?]/);
      return secrets.has(variable) || !/name|user|db|database|schema|host/i.test(name) ? [] : [value];
    }),
  );
  // A password that is also the name of the database or its user would be evident from its placeholders.
  return [...secrets].filter(([, value]) => {
    const password = URL_PARTS.exec(value)?.[2] ?? value;
    return isDistinctive(password) || !publicWords.has(password);
  });
}

/** Lists each variable with every value that a loader may give it. Loaders differ in comments, escapes and references. */
function variablesIn(text: string): Variable[] {
  const { parse } = createRequire(import.meta.url)('dotenv') as typeof import('dotenv');
  // dotenv's parser takes polynomial time for runs of white space.
  const compact = text.replace(/\s{20,}/g, (space) => (space.includes('\n') ? '\n' : ' '));
  const parsed = parse(compact);
  const unquoted = [...compact.matchAll(/^ *(?:export +)?([\w.-]+) *= *([^\s'"`#]\S*)(?: +#.*)?$/gm)].map(
    ([, name, value]): Variable => [name!, value!],
  );
  const expanded = (value: string) =>
    value.replace(
      /\\(["$\\])|\$(\$)|\$\{(\w+)(?::?-([^${}]*))?\}|\$(\w+)/g,
      (all, escaped, dollar, braced, fallback, bare) =>
        escaped ?? dollar ?? parsed[braced ?? bare] ?? fallback ?? all,
    );
  return [...Object.entries(parsed), ...unquoted].flatMap(([name, value]): Variable[] => [
    [name, value],
    [name, expanded(value)],
  ]);
}

function isConfidential([name, value]: Variable): boolean {
  if (value === '') return false;
  if (isSecret('', value) || CREDENTIAL_NAME.test(name)) return true;
  if (URL_PARTS.test(value)) {
    const target = value.replace(URL_PARTS, '');
    return (
      /(key|token|secret|sig|signature|code)=/i.test(target) ||
      (/hook/i.test(name) && target.length > 20) ||
      (/^(http|ws)/.test(value) && target.split(/[/?&=]/).some((part) => looksRandom(part, 12)))
    );
  }
  if (SETTING_NAME.test(name)) return false;
  return isSecret(name, value) ? isDistinctive(value) : looksRandom(value, 20) && !/_id$/i.test(name);
}

/** Whether a text is long, and mixes digits with letters or keeps changing its case. */
function looksRandom(text: string, minLength: number): boolean {
  const changes = text.match(/\d(?=[a-zA-Z])|[a-z](?=[A-Z\d])|[A-Z](?=\d)|\d{3}/g) ?? [];
  return text.length >= minLength && /^\w[\w+/=.-]*$/.test(text) && changes.length >= 3;
}
