import { stepOf } from './commands.ts';
import { type Call, callsFor, SERVICE_HOST } from './database-calls.ts';
import { Databases } from './databases.ts';
import { declaredServices } from './declared-services.ts';
import { entryPointOf, pythonEntryPointOf } from './entry-point.ts';
import { readEnvFiles } from './env-files.ts';
import { findSuite, type Suite } from './find-suite.ts';
import { type MailServer, mailServerFor } from './mail-server.ts';
import { isMigration, migrationsOf, seedScriptOf } from './migrations.ts';
import { ProjectFiles, type Variables } from './project-files.ts';
import type { Step } from './script-steps.ts';
import { isSql, LOCAL, URL_PARTS } from './servers.ts';

/** The contents of a project's first test. */
export interface Project {
  /** Whether the last call runs the project's own suite. Otherwise it starts the service. */
  readonly hasSuite: boolean;
  readonly calls: readonly Call[];
  /** The variables of the project's commands: `defaults`, then the contents of `envFiles`, then `overrides`. */
  readonly defaults: Variables;
  readonly envFiles: readonly string[];
  readonly overrides: Variables;
  /** Whether the test can import dotenv. */
  readonly hasDotenv: boolean;
  readonly mailServer: MailServer | undefined;
  readonly port: number;
  /** The files from which this was derived. */
  readonly sources: readonly string[];
  /** Notes on the parts that the user has to check or complete. */
  readonly notes: readonly string[];
}

/**
 * Reads the project in a directory. `only` selects a test file or a directory of tests. Returns undefined unless the project has API tests,
 * or else a start script and a compose file or an example of `.env`.
 */
export function readProject(directory: string, only?: string): Project | undefined {
  const files = new ProjectFiles(directory);
  if (!files.isProject && only === undefined) return undefined;
  const suite = findSuite(files, only);
  const needsService = suite?.tests.some(({ access }) => access === 'needs-service') ?? true;
  const entryPoint = needsService && suite?.runner !== 'pytest' ? entryPointOf(files) : undefined;
  const { example, privateFiles, masked } = readEnvFiles(
    files,
    (suite?.command ?? entryPoint)?.envFiles ?? [],
    suite !== undefined,
  );
  const declared = declaredServices(files, suite?.composeFiles ?? [], { ...example, ...masked });
  if (suite === undefined && (entryPoint === undefined || files.used.size === 0)) return undefined;

  const given = { ...example, ...declared.environment };
  const fixed = {
    ...(/jest|vitest/.test(suite?.runner ?? '') && { NODE_ENV: 'test' }),
    ...(suite?.command ?? entryPoint)!.env,
  };
  const variables = { ...given, ...masked, ...fixed };
  const databases = new Databases(files, declared.containers);
  databases.addHardCoded(variables);
  const redirected = databases.redirect(variables);
  databases.addUnaddressed();
  const port = portOf(suite, { ...variables, ...entryPoint?.env }, declared.ownPort);
  const mailServer = suite && mailServerFor(variables);
  const overrides: Variables = {
    ...fixed,
    ...(needsService && serviceVariables(variables, port, declared.ownName)),
    ...redirected,
    ...mailServer?.variables,
    // Without a user in its URL, a client of PostgreSQL logs in under the name of the Unix user.
    ...(databases.all.some(({ server, accounts }) => server === 'postgres' && accounts.size === 0) && {
      PGUSER: 'postgres',
    }),
  };
  const defaults = Object.fromEntries(
    Object.entries(given).filter(([name]) => !(name in masked || name in overrides)),
  );

  const call = (method: Call['method'], { words, env }: Step): Call => {
    const own = Object.entries({ ...env, ...databases.redirect(env) }).filter(
      ([name, value]) => overrides[name] !== value,
    );
    return { host: SERVICE_HOST, method, words, env: Object.fromEntries(own), isInProject: true };
  };
  const setup = suite?.setup ?? [];
  const hasSql = databases.all.some(({ server }) => isSql(server));
  const migrations = setup.some(isMigration) ? [] : migrationsOf(files, suite !== undefined);
  const service =
    entryPoint ?? (needsService ? (pythonEntryPointOf(files, port) ?? entryPointOf(files)) : undefined);
  const seed = needsService && setup.length === 0 ? seedScriptOf(files) : undefined;
  const programs = [
    ...[...migrations, ...setup].map((step) => call('run', step)),
    ...(seed === undefined
      ? []
      : [{ ...call('run', stepOf('npm', 'run', seed)), condition: 'If the test needs sample data:' }]),
    ...(service === undefined ? [] : [call('start', service)]),
    ...(suite === undefined ? [] : [call('run', suite.command)]),
  ];
  const calls = [...databases.all.flatMap((database) => callsFor(database, files)), ...programs];

  const hasSchema = databases.all.some(({ container }) => container?.initScripts.length);
  if (hasSql && migrations.length === 0 && !setup.some(isMigration) && !hasSchema)
    files.note(
      'No migration command was found. If the project does not create its tables itself, add a run(...) for that.',
    );
  if (needsService && service === undefined)
    files.note(
      `The suite needs a running service, whose command was not found. Add host('${SERVICE_HOST}').start(...) before the suite.`,
    );
  noteGaps(files, suite, defaults);
  return {
    hasSuite: suite !== undefined,
    calls,
    defaults,
    envFiles: privateFiles,
    overrides,
    hasDotenv: files.findUpwards(/^dotenv$/, 'node_modules').length > 0,
    mailServer,
    port,
    sources: [...(files.has('package.json') ? ['package.json'] : []), ...files.used],
    notes: files.notes,
  };
}

/** The port at which the suite expects the service, or else the service's own. */
function portOf(suite: Suite | undefined, variables: Variables, containerPort: number | undefined): number {
  const text = suite?.tests.map((test) => test.text).join('\n') ?? '';
  const expected = /http:\/\/(?:localhost|127\.0\.0\.1):(\d+)/.exec(text)?.[1];
  const own = ['PORT', 'APP_PORT', 'API_PORT', 'SERVER_PORT', 'HTTP_PORT']
    .map((name) => Number(variables[name]))
    .find(Boolean);
  return Number(expected) || own || containerPort || (suite?.runner === 'pytest' ? 8000 : 3000);
}

/** The variables that set the service's port, let it accept other hosts' connections, and point to it. */
function serviceVariables(variables: Variables, port: number, ownName: string | undefined): Variables {
  const changed: Record<string, string> = { PORT: String(port) };
  for (const [name, value] of Object.entries(variables)) {
    const [, , , , host = '', urlPort] = URL_PARTS.exec(value) ?? [];
    if (host === ownName || (LOCAL.test(host) && Number(urlPort) === port))
      changed[name] = value.replace(`//${host}`, `//${SERVICE_HOST}`);
    else if (/^(APP_|SERVER_|HTTP_|LISTEN_)?HOST(NAME)?$/.test(name) && LOCAL.test(value))
      changed[name] = '0.0.0.0';
    else if (name.endsWith('HOST') && value === ownName) changed[name] = SERVICE_HOST;
  }
  return changed;
}

function noteGaps(files: ProjectFiles, suite: Suite | undefined, defaults: Variables): void {
  const empty = Object.keys(defaults).filter((name) => defaults[name] === '');
  if (empty.length > 0)
    files.note(`These variables have no value; set those that the project needs: ${empty.join(', ')}.`);
  if (
    files.dependsOn(
      'testcontainers',
      '@testcontainers/postgresql',
      '@testcontainers/mysql',
      '@testcontainers/mongodb',
    )
  )
    files.note(
      "Testcontainers cannot start containers in virtual time. Make the suite use the test's databases instead.",
    );
  if (suite?.tests.length && suite.tests.every(({ access }) => access === 'no-socket'))
    files.note(
      "The suite calls the application without a socket, as Fastify's inject, Starlette's TestClient and Django's test client do, so Momus sees no requests. Start the service, and give the suite an HTTP client for its address.",
    );
}
