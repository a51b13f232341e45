import { posix } from 'node:path';
import { parse } from 'dotenv';
import type { ProjectFiles, Variables } from './project-files.ts';
import { serverOfUrl, URL_PARTS } from './servers.ts';

/** The variables of a project's environment files. */
export interface EnvFiles {
  /** The values of examples, which the test may contain. */
  readonly example: Variables;
  /** The files that may have secrets, in ascending precedence. The test reads them when it runs. */
  readonly privateFiles: readonly string[];
  /** Their variables. Only addresses and names have their real values. */
  readonly masked: Variables;
}

const EXAMPLE =
  /^(?=.*\benv\b)(?!.*\.([cm]?[jt]s|py|md|json|ya?ml)$).*\b(example|sample|template|dist|defaults)\b/;

const USUAL_EXAMPLE = /\.env\.(example|sample|template)$/;

/** The packages that replace `${NAME}` in an environment file. dotenv alone does not. */
const EXPANDING = [
  'dotenv-expand',
  'dotenv-cli',
  '@dotenvx/dotenvx',
  'next',
  'prisma',
  'python-dotenv',
  'pydantic-settings',
  'django-environ',
];

/** The value that stands in for a private one, and the password of a test's database. */
const MASK = 'test';

/** Reads the examples, the files that a script names, and, for a suite, `.env` and `.env.test`. */
export function readEnvFiles(files: ProjectFiles, named: readonly string[], isSuite: boolean): EnvFiles {
  const found = files.findUpwards(EXAMPLE);
  const nearest = found.filter((path) => posix.dirname(path) === posix.dirname(found[0]!));
  const isForTests = (path: string) => /test/.test(posix.basename(path));
  // Of several examples, prefer the usual name, and then one that fits a project with migrations.
  const rank = (path: string) => (USUAL_EXAMPLE.test(path) ? 0 : /mongo/i.test(files.read(path)) ? 2 : 1);
  const general = nearest.filter((path) => !isForTests(path)).toSorted((a, b) => rank(a) - rank(b));
  if (general.length > 1)
    files.note(`The variables come from ${general[0]}, and not from ${general.slice(1).join(' or ')}.`);
  const examples = [...general.slice(0, 1), ...nearest.filter(isForTests).slice(0, 1)];
  const usual = [/^\.env$/, /^(\.env\.test(ing)?|\.?test\.env)$/, /^\.env\.test\.local$/].flatMap((name) =>
    files.findUpwards(name).slice(0, 1),
  );
  const wanted = [...usual.filter((path) => isSuite && !named.includes(path)), ...named];
  const existing = [...new Set(wanted)].filter((path) => files.has(path) && files.pathsIn(path).length === 0);
  // A test sees only the files of its own package.
  const root = posix.dirname(files.findUpwards(/^package\.json$/)[0] ?? '.');
  const privateFiles = existing.filter((path) => !posix.relative(root, path).startsWith('..'));
  for (const path of existing.filter((one) => !privateFiles.includes(one)))
    files.note(
      `The test cannot read ${path}, which is outside this package. If the project needs it, copy it here and run init again.`,
    );
  for (const path of [...examples, ...privateFiles]) files.used.add(path);
  const secrets = Object.entries(variablesIn(files, privateFiles, true));
  const masked = Object.fromEntries(secrets.map(([name, value]) => [name, mask(name, value)]));
  return { example: withPlaceholders(variablesIn(files, examples, false), files), privateFiles, masked };
}

/** Replaces `$NAME`, `${NAME}` and `${NAME:-default}`, as Compose does. */
export function expandVariables(text: string, variables: Variables): string {
  return text.replace(/\$(?:\$|(\w+)|\{(\w+)(?::?([-?])([^}]*))?\})/g, (_, bare, braced, operator, rest) =>
    (bare ?? braced) === undefined ? '$' : variables[bare ?? braced] || (operator === '-' ? rest : ''),
  );
}

function variablesIn(files: ProjectFiles, paths: readonly string[], isPrivate: boolean): Variables {
  const variables: Record<string, string> = Object.assign(
    {},
    ...paths.map((path) => parse(files.read(path))),
  );
  for (const [name, value] of Object.entries(variables)) {
    if (!/\$\{\w+/.test(value)) continue;
    const expanded = value.replace(/\$\{[^}]*\}/g, (reference) => expandVariables(reference, variables));
    const isAddress = serverOfUrl(expanded) !== undefined;
    if (isAddress || (!isPrivate && files.dependsOn(...EXPANDING))) variables[name] = expanded;
    else files.note(`${name} refers to another variable. The test passes it on unexpanded, as dotenv does.`);
  }
  return variables;
}

/** Fills in the empty variables that a service needs in order to start: keys for signing, and all of them under dotenv-safe. */
function withPlaceholders(example: Variables, files: ProjectFiles): Variables {
  const placeholder = (name: string) => {
    if (/^(\w*(JWT|COOKIE|SESSION|TOKEN|AUTH|APP)\w*_)?SECRET(_KEY)?$/.test(name))
      return 'a-secret-that-only-this-test-uses';
    if (!files.dependsOn('dotenv-safe')) return '';
    return name.endsWith('PORT') ? '1' : name.endsWith('HOST') ? 'localhost' : MASK;
  };
  return Object.fromEntries(
    Object.entries(example).map(([name, value]) => [name, value || placeholder(name)]),
  );
}

function mask(name: string, value: string): string {
  if (
    value === '' ||
    (/(HOST(NAME)?|SERVER|PORT|USER(NAME)?|NAME|DB|DATABASE|NODE_ENV|DIALECT|CLIENT|TYPE)(_TEST)?$/.test(
      name,
    ) &&
      !value.includes('://'))
  )
    return value;
  const [, scheme, user, password, host, port, path = '', query] = URL_PARTS.exec(value) ?? [];
  if (serverOfUrl(value) === undefined)
    return /^http:\/\/(localhost|127\.0\.0\.1)(:\d+)?[\w/]{0,12}$/.test(value) ? value : MASK;
  const login = user === undefined ? '' : `${user}${password === undefined ? '' : `:${MASK}`}@`;
  return `${scheme}://${login}${host}${port === undefined ? '' : `:${port}`}${path}${query!.replace(/(password=)[^&]*/i, `$1${MASK}`)}`;
}
