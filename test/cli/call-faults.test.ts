// @module-tag slow
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { projectWith } from '../worlds/hosts/project-with.ts';
import { keepProjects } from '../worlds/node/project.ts';
import { momus } from './momus.ts';

keepProjects();

const PROGRAMS = {
  'store.mjs': `import { createServer } from 'node:http';
const ids = [];
createServer((request, response) => {
  if (request.method === 'POST') ids.push(request.url.slice(1));
  response.end(JSON.stringify(ids));
}).listen(80);`,
  'api.mjs': `import { createServer } from 'node:http';
const post = (host, path) => fetch('http://' + host + path, { method: 'POST' }).then((response) => response.text());
createServer(async ({ url }, response) => {
  await post('db', url).catch(() => post('db', url));
  await post('queue', url);
  response.end();
}).listen(80);`,
};

/** Places orders under these faults, and then checks `invariant` on `orders` and `jobs`. */
async function run(faults: string, invariant: string, flags: string, rate = 20, seconds = 3) {
  const directory = projectWith([], {
    ...PROGRAMS,
    'a.test.mjs': `import { test } from 'momus/test';
test('orders', async ({ host, clients, faults, always, sleep }) => {
  for (const name of ['db', 'queue']) await host(name).start('store.mjs');
  await host('api').start('api.mjs');
  let next = 0;
  await Promise.all([
    faults({ for: '${seconds} s', ${faults} }),
    clients(3, { rate: ${rate}, for: '${seconds} s' }, ({ record }) => record('order', ++next, async (id) => void (await fetch('http://api/' + id)))),
  ]);
  await sleep('1 s');
  const [orders, jobs] = await Promise.all(['db', 'queue'].map(async (name) => (await fetch('http://' + name)).json()));
  always('holds', ${invariant});
});`,
  });
  const args = [join(directory, 'a.test.mjs'), '--store', join(directory, '.momus'), '--no-report'];
  const { code, out, err } = await momus('test', ...args, '--threads', '1', ...flags.split(' '));
  if (code > 2) throw new Error(err);
  return { code, out: out.replace(/\s+/g, ' ') };
}

const HAS_JOBS = 'orders.every((id) => jobs.includes(id))';
const PACE = 'interval=300ms,duration=200ms';

test('a plain kill strikes between two calls, and names them', async () => {
  const { code, out } = await run(`'kill:${PACE}': 'api'`, HAS_JOBS, '--seed 1 --runs 2');
  expect(code).toBe(1);
  expect(out).toMatch(/api after POST \/(\d+) to db, before it sends POST \/\1 to queue/);
});

test('a crash-point search under a kill nemesis kills between two calls', async () => {
  const { code, out } = await run("kill: 'api'", HAS_JOBS, '--seed 1 --crash-points', 4, 1);
  expect(code).toBe(1);
  expect(out).toMatch(/api is killed after POST \/(\d+) to db, before it sends POST \/\1 to queue/);
});

test('a lost response makes a retry apply a change twice', async () => {
  const faults = `'reconnect:${PACE},spread=1': 'api/db'`;
  const { code, out } = await run(faults, 'new Set(orders).size === orders.length', '--seed 1 --runs 2');
  expect(code).toBe(1);
  expect(out).toMatch(/the response to POST \/\d+ to db is lost/);
});

test('a slow call is overtaken by later ones', async () => {
  const faults = `'packet:kinds=delay,delay=1us,${PACE}': 'api/db'`;
  const overtaken = await run(faults, 'jobs.every((id, i) => i + 1 - id < 2)', '--seed 1 --runs 2');
  expect(overtaken.code).toBe(1);
  expect(overtaken.out).toMatch(/POST \/\d+ to db is delayed/);
});
