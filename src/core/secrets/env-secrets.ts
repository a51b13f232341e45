import { createRequire } from 'node:module';
import { isSecret } from './is-secret.ts';
import { isDistinctive } from './patterns.ts';

export type Variable = readonly [name: string, value: string];

const URL_PARTS = /^[a-z][\w+.:-]*:\/\/(?:([^/\s:@]*)(?::([^/\s]*))?@)?([^/?]*)/i;

/** Returns the secrets in the text of an environment file. */
export function secretsIn(text: string): Variable[] {
  const variables = variablesIn(text);
  const secrets = new Set(variables.filter(([name, value]) => isSecret(name, value)));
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
