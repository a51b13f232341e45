// Finds the settings of databases that a project has in its source files instead of in variables.
import type { ProjectFiles, Variables } from './project-files.ts';
import { serverOfUrl } from './servers.ts';

const CONFIGURATION =
  /(^|\/)[^/]*(config|knexfile|settings|setup|database|data-?source|connect|conftest|helper|\bdb\b|\benv\b)[^/]*(\/|$)|^(src\/)?(app|server|index|main)\.\w+$|(^|\/)tests?\//i;
const NOT_CONFIGURATION = /compose|lock|^docs?\/|\.momus\./;

const LOCAL_URL = /\b[a-z][\w+]*:\/\/(?:[^\s'"`/]*@)?(?:localhost|127\.0\.0\.1)(?::\d+)?(?:\/[\w-]*)?/g;

/** The login of an SQL database. */
export interface Login {
  readonly database: string;
  readonly user: string | undefined;
  readonly password: string | undefined;
  readonly port: number | undefined;
}

/** The URLs of databases on localhost, except those that are merely the default of one of `variables`. */
export function hardCodedUrls(files: ProjectFiles, variables: Variables): string[] {
  return configurationFiles(files).flatMap((path) => {
    const lines = files
      .read(path)
      .split('\n')
      .filter((line) => !/^\s*(\/\/|#|\*)/.test(line));
    const urls = lines.flatMap((line) =>
      [...line.matchAll(LOCAL_URL)].flatMap(({ 0: url, index }) => {
        const names = line.slice(0, index).match(/\b[A-Z][A-Z\d_]+\b(?!['"\]]*\s*=[^=])/g) ?? [];
        const isDefault = names.some((name) => serverOfUrl(variables[name] ?? '') !== undefined);
        return isDefault || serverOfUrl(url) === undefined ? [] : [url];
      }),
    );
    if (urls.length > 0) files.used.add(path);
    return urls;
  });
}

/** The login in an object such as those of Sequelize, Knex and TypeORM. A section for tests takes precedence. */
export function hardCodedLogin(files: ProjectFiles): Login | undefined {
  for (const path of configurationFiles(files)) {
    const text = files.read(path);
    const section = text.slice(Math.max(text.search(/\btest(ing)?['"]?\s*:\s*\{/), 0));
    // A value may be the default of a variable, as in `process.env.DB_NAME || 'shop'`.
    const property = (name: string, value = `['"]([^'"\\n]*)['"]`) =>
      new RegExp(`\\b(?:${name})['"]?\\s*:\\s*(?:[\\w.()]+\\s*(?:\\|\\||\\?\\?)\\s*)?${value}`).exec(
        section,
      )?.[1];
    const [database, user] = [property('database'), property('user|username')];
    if (!database || user === undefined) continue;
    files.used.add(path);
    const port = Number(property('port', `['"]?((?:54|33)\\d\\d+)`)) || undefined;
    return { database, user, password: property('password'), port };
  }
  return undefined;
}

function configurationFiles(files: ProjectFiles): string[] {
  return files.sources.filter((path) => CONFIGURATION.test(path) && !NOT_CONFIGURATION.test(path));
}
