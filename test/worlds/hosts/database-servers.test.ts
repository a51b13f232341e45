// @module-tag slow
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { SERVERS, serverFor } from '../../../src/worlds/hosts/installed-programs/servers.ts';
import { runInWorker } from '../../../src/worlds/hosts/worker-process/run-in-worker.ts';
import { locateBinary } from '../../../src/worlds/local/programs/required.ts';
import { MARIADB, MONGOD, TRACING } from '../../suite/requirements.ts';
import { keepProjects } from '../node/project.ts';
import { failureOf } from './failure-of.ts';
import { projectWith } from './project-with.ts';

keepProjects();

const TESTS = `
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect } from 'node:net';
import { test } from 'momus/test';
const env = { MYSQL_DATABASE: 'shop', MYSQL_USER: 'app', MYSQL_PASSWORD: "it's", MYSQL_ROOT_PASSWORD: 'root' };
for (const name of ['mariadb', 'mysql'])
  test(name, async ({ host }) => {
    await host('db').start(name, '--max-connections=20', { env });
    const sql = 'create table t (a int); select @@max_connections';
    const { stdout } = await host('client').run('mariadb', '--no-defaults', '-hdb', '-uapp', "-pit's", 'shop', '-Ne', sql);
    assert.equal(stdout, '20\\n');
  });
test('mongodb', async ({ host }) => {
  await host('db').start('mongodb');
  await once(connect(27017, 'db').end(), 'connect');
});`;

const LONG = { timeout: 180_000 };

async function expectToStart(name: string): Promise<void> {
  const file = join(projectWith([], { 'it.test.mjs': TESTS }), 'it.test.mjs');
  expect(failureOf(await runInWorker({ file, test: name, seed: 1, world: 'virtual' }))).toBeUndefined();
}

test.runIf(TRACING.isMet() && MARIADB.isMet())('MariaDB starts with the accounts of its image', LONG, () =>
  expectToStart('mariadb'),
);

test.runIf(TRACING.isMet() && MARIADB.isMet() && locateBinary(SERVERS.mysql!.program) !== null)(
  'MySQL starts with the accounts of its image',
  { ...LONG, tags: ['nightly'] },
  () => expectToStart('mysql'),
);

test.runIf(TRACING.isMet() && MONGOD.isMet())('MongoDB starts', LONG, () => expectToStart('mongodb'));

test.each([
  [{ file: 'mysql', args: [] }, true],
  [{ file: 'mariadb', args: ['--max-connections=5'] }, true],
  [{ file: 'mongodb', args: ['--replSet', 'rs'] }, true],
  [{ file: 'mariadb', args: [], isCommand: true }, false],
  [{ file: 'mysql', args: ['-e', 'select 1'] }, false],
  [{ file: 'mysql', args: ['--host=db', '--execute=select 1'] }, false],
])('%j is a server: %s', (program, isServer) => expect(serverFor(program) !== undefined).toBe(isServer));
