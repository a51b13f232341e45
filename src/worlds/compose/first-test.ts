import { literal } from '../../core/text/literal.ts';
import type { SuiteKind } from './detect-suite.ts';
import { sharedVolumes } from './host/storage.ts';
import type { ComposeProject, ComposeService } from './project.ts';

/** Matches the images of databases and similar backing services, which are never a project's entry point. */
const BACKING_SERVICES =
  /(postgres|postgis|timescale|mysql|mariadb|mongo|redis|valkey|memcached|rabbitmq|kafka|zookeeper|elasticsearch|minio)/;

/** Well-known ports that serve no web pages: shells, mail, DNS, LDAP, databases and message brokers. */
const NON_WEB_PORTS: ReadonlySet<number> = new Set([
  ...[21, 22, 25, 53, 110, 143, 389, 465, 587, 636, 993, 995],
  ...[1433, 1521, 1883, 3306, 4222, 5432, 5672, 6379, 8883, 9042, 9092, 11211, 27017],
  // Debuggers: Delve, JDWP, debugpy, Node.js.
  ...[2345, 5005, 5678, 5858, 9229, 9230],
]);

/**
 * Defines the shell function `setting NAME...`, which prints the first of these variables that is set. Like the
 * official entrypoints, it also reads the file that `NAME_FILE` names.
 */
const SETTING_FUNCTION =
  'setting() { for name; do printenv "$name" | grep . && return; file=$(printenv "$name"_FILE) && cat "$file" && return; done; }';

const READ_POSTGRES = [
  SETTING_FUNCTION,
  'export PGPASSWORD="$(setting PGPASSWORD POSTGRES_PASSWORD POSTGRESQL_PASSWORD)"',
  'pg_dumpall --username "$(setting POSTGRES_USER || echo postgres)" >/dev/null',
];

/** Root's password is unknown if the entrypoint generated it. The application's user can still read its own database. */
const READ_MYSQL = [
  SETTING_FUNCTION,
  'dump=$(command -v mariadb-dump || command -v mysqldump)',
  'user=root what=--all-databases password=$(setting MARIADB_ROOT_PASSWORD MYSQL_ROOT_PASSWORD)',
  'if setting MARIADB_RANDOM_ROOT_PASSWORD MYSQL_RANDOM_ROOT_PASSWORD MARIADB_ROOT_PASSWORD_HASH MYSQL_ONETIME_PASSWORD >/dev/null; then',
  '  user=$(setting MARIADB_USER MYSQL_USER) what=$(setting MARIADB_DATABASE MYSQL_DATABASE) password=$(setting MARIADB_PASSWORD MYSQL_PASSWORD)',
  'fi',
  'MYSQL_PWD=$password "$dump" --user="$user" --skip-lock-tables --no-tablespaces "$what" >/dev/null',
];

/**
 * Returns a shell script that reads every row of a database and fails on corruption. Returns null if the service is not
 * PostgreSQL, MySQL or MariaDB, or if its credentials are unknown.
 */
export function readAllScript({ image, build, environment }: ComposeService): readonly string[] | null {
  // `postgres-exporter` and `mysql-router` are not databases.
  const name =
    build === null
      ? (image ?? '')
          .replace(/@.*|:[^/]*$/g, '')
          .split('/')
          .at(-1)!
      : '';
  if (/^(postgres(ql)?|postgis|pgvector|timescaledb(-ha)?)$/.test(name)) return READ_POSTGRES;
  if (!/^(mysql(-server)?|mariadb)$/.test(name)) return null;
  const has = (setting: string) =>
    Object.entries(environment).some(
      ([key, value]) => value !== '' && new RegExp(`^(MYSQL|MARIADB)_(${setting})(_FILE)?$`).test(key),
    );
  const isRootUnknown = has('RANDOM_ROOT_PASSWORD|ROOT_PASSWORD_HASH|ONETIME_PASSWORD');
  return isRootUnknown && !['USER', 'PASSWORD', 'DATABASE'].every(has) ? null : READ_MYSQL;
}

/** Generates a test that runs the Antithesis test suite in `file`. */
export function suiteTest(file: string, kind: SuiteKind): string {
  if (kind === 'self-driving')
    return `import { test } from 'momus/test';

// The services run their own workload, and each seed chooses the faults. Try more seeds with --runs.
test.each(10)('the assertions of the suite hold', async ({ compose }) => {
  await compose(${literal(file)}, {
    // Antithesis kills containers only on request. To kill your servers, add \`kill: ['NAME', ...]\`.
    templates: { for: '2 min', faults: { partition: true, packet: true, pause: true } },
  });
});
`;
  return `import { test } from 'momus/test';

// Each seed chooses a template, the order of its commands, and the faults. Try more seeds with --runs.
test.each(10)('the test templates pass', async ({ compose }) => {
  await compose(${literal(file)}, {
    // Antithesis kills containers only on request. Remove \`kill\` if your suite does not expect it.
    templates: { for: '30 s', faults: { partition: true, packet: true, pause: true, kill: true } },
  });
});
`;
}

/**
 * Generates a ready-to-run starter test for the services in `file`. Each service gets common faults and must recover.
 */
export function firstTest(project: ComposeProject, file: string): string {
  const { services } = project;
  const path = literal(file);
  const entry = entryPoint(services);
  const hosts = services.filter(({ name, host }) => name === host);
  const shared = sharedVolumes(services);
  const withOwnVolume = hosts.filter(({ mounts }) =>
    mounts.some((mount) => mount.type === 'volume' && !(mount.name !== null && shared.has(mount.name))),
  );
  const checks = withOwnVolume.flatMap((service) => {
    const script = readAllScript(service)
      ?.map((line) => `    ${line}\n`)
      .join('');
    return script === undefined
      ? []
      : [`  await host('${service.name}').run('sh', '-c', \`\n${script}  \`);`];
  });
  const names = withOwnVolume.map(({ name }) => `'${name}'`).join(', ');
  return `import assert from 'node:assert/strict';
import { test } from 'momus/test';

test('every service comes back from its faults', async ({ compose, host, network, sleep }) => {
  const services = await compose(${path});
${services.map((service) => `  // ${describeService(service)}`).join('\n')}
${
  entry === null
    ? ''
    : `
  // Requests the start page. Change this to request other pages and compare more than the status.
  const ask = async () => (await fetch('http://${entry}/', { signal: AbortSignal.timeout(10_000) })).status;
  const before = await ask();
`
}
  for (const [name, service] of Object.entries(services)) {
    // A service with a volume loses power, which discards its unsynced writes.
    if ([${names}].includes(name)) await service.losePower();
    else await service.kill();
    await sleep('2 s');
    await service.restart();

    await network.cut(name);
    await sleep('5 s');
    await network.heal();
    await sleep('2 s');
  }

  // Every service must become healthy again, with no panic in its log.
  await sleep('10 s');
  for (const [name, service] of Object.entries(services)) {
    await service.ready();
    assert.doesNotMatch(service.output, /\\bpanic(ked)?\\b|segmentation fault|\\bcorrupted\\b/i, \`the log of \${name}\`);
  }
${checks.length === 0 ? '' : `  // Reads every row, and fails if a power loss has corrupted one.\n${checks.join('\n')}\n`}${entry === null ? '' : '  assert.equal(await ask(), before);\n'}});
`;
}

/**
 * Returns the project's entry point, such as `web:3000`: a service that publishes a web port and is not a database.
 * Null if there is none.
 */
function entryPoint(services: readonly ComposeService[]): string | null {
  const isBackingService = ({ image, build }: ComposeService) =>
    build === null && BACKING_SERVICES.test(image ?? '');
  const webPortOf = ({ ports }: ComposeService) =>
    ports.find(({ target, protocol }) => protocol === 'tcp' && !NON_WEB_PORTS.has(target));
  const service = services.findLast(
    (candidate) => webPortOf(candidate) !== undefined && !isBackingService(candidate),
  );
  return service === undefined ? null : `${service.host}:${webPortOf(service)!.target}`;
}

/** Describes a service, as in `api: port 8080, ready once wget -qO- http://localhost:8080/health succeeds`. */
function describeService({ name, ports, healthcheck }: ComposeService): string {
  const port = [...new Set(ports.map(({ target }) => target))].join(', ');
  const test = healthcheck === 'none' ? null : (healthcheck?.test ?? null);
  const ready =
    test === null ? '' : `ready once \`${[test].flat().join(' ').replace(/\s+/g, ' ')}\` succeeds`;
  const details = [port === '' ? '' : `port ${port}`, ready].filter((part) => part !== '').join(', ');
  return details === '' ? name : `${name}: ${details}`;
}
