import fs from 'node:fs';
import { linearizable } from 'momus/checkers';
import { test } from 'momus/test';

/** The message of the error that a function throws, as the value of an operation. */
async function errorOf(action) {
  try {
    await action();
    return null;
  } catch (error) {
    return error.message;
  }
}

test('shell', async ({ record }) => {
  await record('variable', null, async () => process.env.FENCE_LABEL ?? null);
});

test('kernels', async ({ host, record }) => {
  const box = host('box');
  await box.run(async () => fs.writeFileSync('/tmp/shared', ''));
  await record(
    'exists',
    null,
    async () => (await errorOf(() => box.run('./probe', 'exists', '/tmp/shared'))) === null,
  );
});

test('kills', async ({ faults, host, record, sleep }) => {
  const db = host('db');
  const size = () => db.run(async () => (fs.existsSync('log') ? fs.statSync('log').size : 0));
  const wait = () => new Promise((resolve) => setTimeout(resolve, 10));
  const write = async () => {
    for (let n = 0; n < 50; n++) await Promise.all([fs.promises.appendFile('log', 'x'), wait()]);
  };
  db.run(write);
  await sleep(100);
  await db.kill();
  await sleep('1 s');
  await record('size', null, size);
  const plan = faults({ for: '1 s', 'disk:kinds=lose-unsynced,interval=100ms': 'db' });
  await db.run(write);
  await record('size', null, size);
  await plan;
});

test('wording', async ({ check, host, record }) => {
  const recordError = (f, action) => record(f, null, () => errorOf(action));
  await record('write', 1, async () => 1);
  await record('read', null, async () => null);
  const stale = await errorOf(() => check(linearizable()));
  await record('counterexample', null, async () => stale);
  await recordError('program', () => host('box').run('./probe'));
  await recordError('flag', () => host('box').run('node', '--jitless', '-e', '1'));
  await recordError('binding', () => process.dlopen({}, 'addon.node'));
});

test('compose', async ({ compose, host, record }) => {
  await compose('compose.yaml');
  for (const name of ['api', 'web'])
    await record('get', name, async () => (await fetch(`http://${name}:8080/`)).status);
  await record(
    'chroot',
    null,
    async () => (await errorOf(() => host('api').run('/probe', 'chroot'))) === null,
  );
});
