// @module-tag slow
// @module-tag serial
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { whyNoLinuxWorld } from '../../../../src/worlds/local/support.ts';
import { momus } from '../../../cli/momus.ts';
import { projectWith } from '../project-with.ts';

const FILES = {
  'bank.mjs': `
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
const balance = () => Number(readFileSync('balance', { encoding: 'utf8', flag: 'a+' }));
createServer((request, response) => {
  if (request.method === 'POST') writeFileSync('balance', String(balance() + 1));
  response.end(String(balance()));
}).listen(3000);`,
  'bank.test.mjs': `
import { counter } from 'momus/checkers';
import { test } from 'momus/test';
const ask = async (method) => Number(await (await fetch('http://bank:3000/', { method, signal: AbortSignal.timeout(1000) })).text());
test('deposits survive', async ({ host, faults, record, check, sleep }) => {
  await host('bank').start('bank.mjs');
  const deposit = async () => {
    for (let i = 0; i < 15; i++) {
      await record('add', 1, async () => void (await ask('POST')));
      await sleep(100);
    }
  };
  await Promise.all([faults({ for: '2 s', 'disk:kinds=lose-unsynced,interval=500ms': ['bank'] }), host('ann').run(deposit)]);
  await sleep('1 s');
  await record('read', null, () => ask('GET'));
  await check(counter());
});`,
};

test('a power loss of virtual time takes deposits in real time, too', { tags: ['needs-tun'] }, async ({
  skip,
}) => {
  const unsupported = whyNoLinuxWorld();
  skip(unsupported !== undefined, `the linux world: ${unsupported}`);
  const folder = projectWith([], FILES);
  const store = join(folder, 'store');
  await momus('test', join(folder, 'bank.test.mjs'), '--seed', '1', '--store', store);
  const run = 'bank.test-deposits_survive-1';
  const { code, out } = await momus('confirm', run, '--times', '1', '--store', store);
  expect(out).toMatch(/^1 of 1 run in real time shows the same violation \(out-of-bounds\)\./);
  expect(code).toBe(1);
  const kept = JSON.parse((await momus('show', `${run}-2`, '--json', '--store', store)).out);
  expect(kept).toMatchObject({ valid: false, spec: { world: 'linux' } });
  expect(kept.injected).toMatchObject({ 'disk/lose-unsynced': expect.any(Number) });
});

const TICKETS = {
  'tickets.mjs': `
import { readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';

createServer(async (request, response) => {
  const last = Number(await readFile('last', 'utf8').catch(() => '0'));
  await writeFile('last', String(last + 1));
  response.end(String(last + 1));
}).listen(4830);
`,
  'tickets.test.mjs': `
import { uniqueIds } from 'momus/checkers';
import { test } from 'momus/test';

const PRICE = 7;
const draw = async () => Number(await (await fetch('http://tickets:4830/')).text());

test('no ticket is given twice by two', async () => void PRICE);

test('no ticket is given twice', async ({ host, record, check }) => {
  await host('tickets').start('tickets.mjs');
  const buy = async () => {
    for (let i = 0; i < 20; i++) await record('generate', null, draw);
  };
  await Promise.all([host('ann').run(buy), host('bob').run(buy)]);
  await check(uniqueIds());
});
`,
};

test('a script of plain Node shows the failure without Momus', async () => {
  const folder = projectWith([], TICKETS);
  const [store, script, small] = ['store', 'repro.mjs', 'small.yaml'].map((name) => join(folder, name));
  const spec = `system: ${join(folder, 'tickets.test.mjs')}\nworkload: no ticket is given twice\nseed: 1\nscript: { faults: [] }\n`;
  writeFileSync(small!, spec);
  const { code, out } = await momus(
    'confirm',
    small!,
    '--script',
    script!,
    '--times',
    '1',
    '--store',
    store!,
  );
  expect(out).toContain('promised: no id is given out twice');
  expect(code).toBe(1);
  const text = readFileSync(script!, 'utf8');
  expect(text).toContain("fetch('http://localhost:4830/')");
  expect(text).not.toMatch(/from 'momus|PRICE/);
});
