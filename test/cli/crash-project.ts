/** Files of a project whose programs save data well or badly, with tests of them. */
export const CRASH_PROJECT: Readonly<Record<string, string>> = {
  'package.json': '{ "type": "module" }',

  'save.mjs': `
import * as fs from 'node:fs';

function sync(path) {
  const fd = fs.openSync(path, 'r');
  fs.fsyncSync(fd);
  fs.closeSync(fd);
}

export const save = {
  safely(text) {
    fs.writeFileSync('data.new', text);
    sync('data.new');
    fs.renameSync('data.new', 'data');
    sync('.');
  },
  inPlace(text) {
    fs.writeFileSync('data', text);
    sync('data');
    sync('.');
  },
  late(text) {
    fs.writeFileSync('data', text);
    setTimeout(() => [sync('data'), sync('.')], 5);
  },
};

export const load = () => (fs.existsSync('data') ? fs.readFileSync('data', 'utf8') : '0');
`,

  'server.mjs': `
import { createServer } from 'node:http';
import { load, save } from './save.mjs';

createServer((request, response) => {
  if (request.method === 'PUT') save[process.argv[2]](request.url.slice(1));
  response.setHeader('connection', 'close').end(load());
}).listen(80);
`,

  'db.test.mjs': `
import assert from 'node:assert/strict';
import { test } from 'momus/test';
import { load, save } from './save.mjs';

const crashPoints = { crashPoints: true, fileSystem: 'ext4' };
const put = async (n) => (await fetch('http://db/' + n, { method: 'PUT' })).text();
const get = async () => (await fetch('http://db/')).text();

for (const how of ['safely', 'inPlace'])
  test('library ' + how, crashPoints, async ({ host }) => {
    const db = host('db');
    await db.run(async () => {
      for (const n of ['1', '2']) save[how](n);
    });
    await db.losePower();
    assert.match(db.run(load), /^[12]$/);
  });

for (const how of ['safely', 'late'])
  test('server ' + how, crashPoints, async ({ host, sleep }) => {
    const db = host('db');
    await db.start('server.mjs', how);
    let acknowledged = 0;
    await put(1).then(() => acknowledged++, () => {});
    await sleep('1 s');
    await db.losePower();
    await db.restart();
    assert.ok((Number(await get()) || 0) >= acknowledged, 'an acknowledged write is lost');
  });

test('uncaught', crashPoints, async ({ host }) => {
  const db = host('db');
  await db.start('server.mjs', 'safely');
  await put(1);
  await db.losePower();
  await db.restart();
  assert.equal(await get(), '1');
});

test('no power loss', crashPoints, async ({ host }) => {
  host('db').run(() => save.safely('1'));
});

for (const [name, how, nemesis] of [
  ['aimed', 'late', 'disk:kinds=lose-unsynced,on=response,interval=10ms,duration=10ms'],
])
  test(name, { fileSystem: 'ext4' }, async ({ host, faults, sleep }) => {
    const db = host('db');
    await db.start('server.mjs', how);
    let acknowledged = 0;
    const writing = sleep('100 ms').then(() => put(1).then(() => acknowledged++, () => {}));
    await Promise.all([faults({ for: '105 ms', [nemesis]: 'db' }), Promise.race([writing, sleep('1 s')])]);
    await db.ready();
    assert.ok(Number(await get()) >= acknowledged, 'an acknowledged write is lost');
  });

for (const nemesis of ['kill', 'pause', 'partition'])
  test('before response ' + nemesis, async ({ host, faults, sleep }) => {
    const db = host('db');
    await db.start('server.mjs', 'safely');
    host('client').run(() => {});
    const plan = faults({ for: '1 s', [nemesis + ':on=before-response,interval=10ms,duration=5s']: 'db' });
    await sleep('100 ms');
    const began = Date.now();
    const answer = await host('client').run(() => put(1).catch(() => 'failed'));
    if (nemesis === 'kill') assert.equal(answer, 'failed');
    else assert.ok(answer === '1' && Date.now() - began > 800, 'the response was not delayed');
    await plan;
    await db.ready();
    assert.equal(await get(), '1');
  });

test('no event', async ({ host, faults }) => {
  await host('db').start('server.mjs', 'safely');
  await faults({ for: '1 s', 'kill:on=after-sync,interval=10ms': 'db' });
});
`,

  'traced.test.mjs': `
import assert from 'node:assert/strict';
import { test } from 'momus/test';

const SAVES = {
  safely: 'echo 2 > new && sync new && mv new data && sync .',
  'in place': 'echo 2 > data && sync data',
};

for (const [name, save] of Object.entries(SAVES))
  test(name, { crashPoints: true, fileSystem: 'ext4' }, async ({ host }) => {
    const db = host('db');
    await db.run('sh', '-c', 'echo 1 > data && sync data . && ' + save);
    await db.losePower();
    assert.match((await db.run('cat', 'data')).stdout, /^[12]\\n$/);
  });
`,
};
