// @module-tag slow
import { spawnSync } from 'node:child_process';
import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { firstTest, readAllScript } from '../../../src/worlds/compose/first-test.ts';
import { project as folderWith } from '../node/project.ts';
import { read } from './files.ts';

test('the first test asks the service that users ask, has databases read all they keep, and is one that Node can read', () => {
  const project = read(`
services:
  db: { image: postgres, ports: ["5432:5432"], volumes: ["data:/var/lib/postgresql/data"] }
  web:
    image: web
    depends_on: [db]
    ports: ["80:3000"]
    healthcheck: { test: [CMD, curl, "http://localhost:3000/up"] }
volumes: { data: }
`);
  const text = firstTest(project, "my 'own'.yaml");
  expect(text).toContain("fetch('http://web:3000/'");
  expect(text).toContain('// web: port 3000, ready once `curl http://localhost:3000/up` succeeds');
  expect(text).toContain("if (['db'].includes(name)) await service.losePower();");
  expect(text).toMatch(/await host\('db'\)\.run\('sh', '-c', `[^`]*pg_dumpall /);
  const file = join(folderWith({}), 'first.mjs');
  writeFileSync(file, text);
  expect(spawnSync(process.execPath, ['--check', file], { encoding: 'utf8' })).toMatchObject({
    status: 0,
    stderr: '',
  });
});

test('only a server that shows pages is asked for one', () => {
  const broker = 'broker: { image: mosquitto, ports: ["1883:1883"] }';
  expect(firstTest(read(`services: { ${broker} }`), 'compose.yaml')).not.toContain('fetch(');
  expect(
    firstTest(
      read(`services: { web: { image: a, ports: ["22:22", "80:8000"] }, ${broker} }`),
      'compose.yaml',
    ),
  ).toContain("fetch('http://web:8000/'");
});

test.each([
  ['mysql:8', { MYSQL_ROOT_PASSWORD: 'a b' }, 'a b --user=root --all-databases'],
  ['mariadb', { MARIADB_ROOT_PASSWORD_FILE: 'secret' }, 'from a file --user=root --all-databases'],
  ['mysql', { MYSQL_ALLOW_EMPTY_PASSWORD: '1' }, '--user=root --all-databases'],
  [
    'mysql',
    {
      MYSQL_RANDOM_ROOT_PASSWORD: '1',
      MYSQL_USER: 'ann',
      MYSQL_PASSWORD_FILE: 'secret',
      MYSQL_DATABASE: 'shop',
    },
    'from a file --user=ann shop',
  ],
  ['postgres:15', { POSTGRES_USER_FILE: 'secret' }, '--username from a file'],
  ['postgres:15', { POSTGRES_PASSWORD_FILE: 'secret' }, 'from a file --username postgres'],
  ['mysql', { MYSQL_RANDOM_ROOT_PASSWORD: '1' }, null],
  ['prometheuscommunity/postgres-exporter', {}, null],
])('%s with %j is read with these credentials: %s', (image, environment, expected) => {
  const script = readAllScript(
    read(JSON.stringify({ services: { db: { image, environment } } })).services[0]!,
  );
  const client = '#!/bin/sh\necho $MYSQL_PWD $PGPASSWORD "$@" >&2';
  const clients = ['mariadb-dump', 'pg_dumpall'];
  const cwd = folderWith({
    secret: 'from a file\n',
    ...Object.fromEntries(clients.map((name) => [name, client])),
  });
  for (const name of clients) chmodSync(join(cwd, name), 0o755);
  const env = { ...environment, PATH: `${cwd}:/usr/bin:/bin` };
  const called = script && spawnSync('sh', ['-c', script.join('\n')], { cwd, env, encoding: 'utf8' }).stderr;
  expect(called?.replaceAll(/ --(skip|no)-\S+/g, '').trim() ?? null).toBe(expected);
});
