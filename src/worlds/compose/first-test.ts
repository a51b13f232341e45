import { sharedVolumes } from './host/storage.ts';
import type { ComposeProject, ComposeService } from './project.ts';

/** Databases and the like, by the names of their images: what users ask is another service. */
const STORES =
  /(postgres|postgis|timescale|mysql|mariadb|mongo|redis|valkey|memcached|rabbitmq|kafka|zookeeper|elasticsearch|minio)/;

/** Usual ports of servers that show no pages: for shells, mail, names, directories, databases and messages. */
const WITHOUT_PAGES: ReadonlySet<number> = new Set([
  ...[21, 22, 25, 53, 110, 143, 389, 465, 587, 636, 993, 995],
  ...[1433, 1521, 1883, 3306, 4222, 5432, 5672, 6379, 8883, 9042, 9092, 11211, 27017],
]);

/** Commands by which databases read all that they hold, by the names of their images. They end with an error where something is damaged. */
const READS_ALL: readonly (readonly [image: RegExp, command: string])[] = [
  [/postgres|postgis|timescale/, `pg_dumpall --username "\${POSTGRES_USER:-postgres}" >/dev/null`],
  [
    /mysql|mariadb/,
    `$(command -v mariadb-check || command -v mysqlcheck) --all-databases --user=root --password="\${MYSQL_ROOT_PASSWORD:-$MARIADB_ROOT_PASSWORD}"`,
  ],
];

/** A first test of the services in `file`, which runs as it is: each gets the faults that every service meets one day, and must come back. */
export function firstTest(project: ComposeProject, file: string): string {
  const { services } = project;
  const path = `'${file.replace(/['\\]/g, '\\$&')}'`;
  const door = entrance(services);
  const hosts = services.filter(({ name, host }) => name === host);
  const shared = sharedVolumes(services);
  const keeps = hosts.filter(({ mounts }) =>
    mounts.some((mount) => mount.type === 'volume' && !(mount.name !== null && shared.has(mount.name))),
  );
  const checks = keeps.flatMap(({ name, image, build }) => {
    const command = build === null ? READS_ALL.find(([store]) => store.test(image ?? ''))?.[1] : undefined;
    return command === undefined ? [] : [`  await host('${name}').run('sh', '-c', '${command}');`];
  });
  const names = keeps.map(({ name }) => `'${name}'`).join(', ');
  return `import assert from 'node:assert/strict';
import { test } from 'momus/test';

test('every service comes back from its faults', async ({ compose, host, network, sleep }) => {
  const services = await compose(${path});
${services.map((service) => `  // ${described(service)}`).join('\n')}
${
  door === null
    ? ''
    : `
  // The page that users open first. Ask for another, and compare more of it.
  const ask = async () => (await fetch('http://${door}/', { signal: AbortSignal.timeout(10_000) })).status;
  const before = await ask();
`
}
  for (const [name, service] of Object.entries(services)) {
    // A service with a volume loses its power, and with that whatever it has not synced.
    if ([${names}].includes(name)) await service.losePower();
    else await service.kill();
    await sleep('2 s');
    await service.restart();

    await network.cut(name);
    await sleep('5 s');
    await network.heal();
    await sleep('2 s');
  }

  // A while later all are healthy again, and nobody has panicked.
  await sleep('10 s');
  for (const [name, service] of Object.entries(services)) {
    await service.ready();
    assert.doesNotMatch(service.output, /\\bpanic(ked)?\\b|segmentation fault|\\bcorrupted\\b/i, \`the log of \${name}\`);
  }
${checks.length === 0 ? '' : `  // Reads every row: it fails where a power loss has damaged one.\n${checks.join('\n')}\n`}${door === null ? '' : '  assert.equal(await ask(), before);\n'}});
`;
}

/** The service that users ask, as `web:3000`: one with a port that is published, and no database; null: there is none. */
function entrance(services: readonly ComposeService[]): string | null {
  const isStore = ({ image, build }: ComposeService) => build === null && STORES.test(image ?? '');
  const pageOf = ({ ports }: ComposeService) =>
    ports.find(({ target, protocol }) => protocol === 'tcp' && !WITHOUT_PAGES.has(target));
  const service = services.findLast((one) => pageOf(one) !== undefined && !isStore(one));
  return service === undefined ? null : `${service.host}:${pageOf(service)!.target}`;
}

/** `api: port 8080, ready once wget -qO- http://localhost:8080/health succeeds`. */
function described({ name, ports, healthcheck }: ComposeService): string {
  const port = ports.map(({ target }) => target).join(', ');
  const test = healthcheck === 'none' ? null : (healthcheck?.test ?? null);
  const ready =
    test === null ? '' : `ready once \`${[test].flat().join(' ').replace(/\s+/g, ' ')}\` succeeds`;
  const known = [port === '' ? '' : `port ${port}`, ready].filter((part) => part !== '').join(', ');
  return known === '' ? name : `${name}: ${known}`;
}
