import { execFileSync } from 'node:child_process';
import { chmodSync, chownSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { SERVERS } from '../../src/worlds/hosts/installed-programs/servers.ts';
import { findProgram } from '../../src/worlds/local/programs/search-path.ts';
import { initdbFlags, postgresFlags } from '../../src/worlds/servers/postgres.ts';
import { ROOT } from '../as-user.ts';
import type { PlainLoad, PlainServer } from './plain-clients.ts';
import type { Project, Row } from './row.ts';

const PLAIN_CLIENTS = fileURLToPath(new URL('./plain-clients.js', import.meta.url));

/** The example's test sends 100 requests per second, for 5 seconds. */
const RATE = 100;
const SECONDS = 5;

/** PostgreSQL does not run as root. */
const NOBODY = 65_534;

const TEST = 'test shop.test.mjs --seed 1 --threads 1';

/** The example's service, with its seats in PostgreSQL and a cache in Redis. */
const APPLICATION = `
import express from 'express';
import Redis from 'ioredis';
import pg from 'pg';

const pool = new pg.Pool({ host: process.env.SHOP_DB ?? 'db', user: 'postgres' });
const cache = new Redis(process.env.SHOP_CACHE ?? 'redis://cache');
await pool.query('CREATE TABLE seats (seat int PRIMARY KEY, buyer text)');

express().post('/', async ({ query: { seat, buyer } }, response) => {
  if (await cache.exists(seat)) return void response.send('taken');
  const { rowCount } = await pool.query('INSERT INTO seats VALUES ($1, $2) ON CONFLICT DO NOTHING', [seat, buyer]);
  await cache.set(seat, 'taken');
  response.send(rowCount === 1 ? 'yours' : 'taken');
}).listen(3000);`;

/** The rows for simulated Node.js services. No row runs more than `maxSeeds` seeds. */
export function serviceRows(maxSeeds: number): Row[] {
  const seeds = (usual: number) => Math.min(usual, maxSeeds);
  return [
    batchOfExample('service', seeds(100), SECONDS),
    {
      name: 'seed',
      about: 'the example of `init service`, one seed',
      async measure(project) {
        await writeExample(project, SECONDS);
        return project.momus(`${TEST} --runs 1`);
      },
      withoutMomus: (project) => runPlain(project, 'shop.mjs', 1, SECONDS),
    },
    {
      name: 'replay',
      about: '`replay` of that seed',
      async measure(project) {
        await writeExample(project, SECONDS);
        await project.momus(`${TEST} --runs 1`);
        return project.momus(`replay ${readdirSync(join(project.directory, '.momus/runs'))[0]}`);
      },
      withoutMomus: (project) => runPlain(project, 'shop.mjs', 1, SECONDS),
    },
    batchOfApplication(seeds(50), 2),
    // These two rows show whether memory grows with the number of seeds.
    batchOfExample('memory', seeds(100), 0.5),
    batchOfExample('memory', seeds(1_000), 0.5),
  ];
}

function batchOfExample(name: string, seeds: number, seconds: number): Row {
  return {
    name,
    about: `the example of \`init service\`, ${seeds.toLocaleString('en')} seeds of ${RATE * seconds} requests`,
    async measure(project) {
      await writeExample(project, seconds);
      return project.momus(`${TEST} --runs ${seeds}`);
    },
    withoutMomus: (project) => runPlain(project, 'shop.mjs', seeds, seconds),
  };
}

function batchOfApplication(seeds: number, seconds: number): Row {
  return {
    name: 'application',
    about: `Express, \`pg\` and ioredis with their servers, ${seeds} seeds of ${RATE * seconds} requests`,
    async measure(project) {
      await writeExample(project, seconds);
      writeApplication(project);
      // The first run on a machine fills the cache with the files of `initdb`.
      await project.momus(`${TEST} --runs 1`);
      return project.momus(`${TEST} --runs ${seeds}`);
    },
    withoutMomus: (project) => runPlain(project, 'api/shop.mjs', seeds, seconds, plainServers(project)),
  };
}

/** Writes the example with its bug fixed, and with clients that run for `seconds`. */
async function writeExample({ momus, directory }: Project, seconds: number): Promise<void> {
  await momus('init service');
  edit(join(directory, 'shop.mjs'), /( *await pay\(\);\n)(.*\n)/, '$2$1');
  edit(
    join(directory, 'shop.test.mjs'),
    `rate: ${RATE}, for: '${SECONDS} s'`,
    `rate: ${RATE}, for: '${seconds} s'`,
  );
}

/** Installs the application, with the package versions of the end-to-end tests, and makes the example's test start it. */
function writeApplication({ directory }: Project): void {
  const api = join(directory, 'api');
  const pinned = readFileSync(join(ROOT, 'test/e2e/packages/package.json'), 'utf8');
  const { express, ioredis, pg } = JSON.parse(pinned).dependencies;
  mkdirSync(api);
  writeFileSync(join(api, 'package.json'), JSON.stringify({ dependencies: { express, ioredis, pg } }));
  writeFileSync(join(api, 'shop.mjs'), APPLICATION);
  execFileSync('npm', ['install', '--prefer-offline', '--ignore-scripts', '--no-audit'], { cwd: api });
  edit(
    join(directory, 'shop.test.mjs'),
    "await host('shop').start('shop.mjs');",
    "await host('db').start('postgres'); await host('cache').start('redis'); await host('shop').start('api/shop.mjs');",
  );
}

type Servers = Pick<PlainLoad, 'servers' | 'env'>;

/** Creates a database, and describes a PostgreSQL and a Redis that listen only on Unix sockets. */
function plainServers({ directory }: Project): Servers {
  const home = join(directory, 'servers');
  const [data, socket] = [join(home, 'postgres'), join(home, 'redis.sock')];
  const uid = process.getuid?.() === 0 ? NOBODY : undefined;
  mkdirSync(home);
  chmodSync(directory, 0o755);
  if (uid !== undefined) chownSync(home, uid, uid);
  execFileSync(installed('initdb'), [...initdbFlags(data), '--no-sync'], { uid, cwd: home });
  const servers: PlainServer[] = [
    {
      command: [installed('postgres'), ...postgresFlags(data, home, { listen_addresses: '' })],
      ready: SERVERS.postgres!.ready,
      uid,
    },
    {
      command: [installed('redis-server'), '--port', '0', '--unixsocket', socket],
      ready: SERVERS.redis!.ready,
    },
  ];
  return { servers, env: { SHOP_DB: home, SHOP_CACHE: socket } };
}

function installed(name: string): string {
  const path = findProgram(name);
  if (path === null) throw new Error(`${name} is not installed`);
  return path;
}

/** Returns the CPU time that a service and its clients need in plain Node.js for the requests of `rounds` seeds. */
async function runPlain(
  { directory, node }: Project,
  file: string,
  rounds: number,
  seconds: number,
  servers: Servers = { servers: [], env: {} },
): Promise<number> {
  const service = join(directory, file);
  edit(
    service,
    '.listen(3000)',
    ".listen(0, '127.0.0.1', function () { process.send(this.address().port); })",
  );
  const load: PlainLoad = { ...servers, service, rounds, requestsPerRound: RATE * seconds };
  return (await node(PLAIN_CLIENTS, JSON.stringify(load))).total;
}

function edit(file: string, from: string | RegExp, to: string): void {
  const text = readFileSync(file, 'utf8');
  if (text.replace(from, '') === text) throw new Error(`${file} does not contain ${from}`);
  writeFileSync(file, text.replace(from, to));
}
