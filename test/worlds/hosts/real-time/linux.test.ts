// @module-tag slow
// @module-tag serial
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { linearizable, type Model } from '../../../../checkers/index.ts';
import { historyOf } from '../../../../histories/builder.ts';
import { runInRealTime } from '../../../../src/worlds/hosts/real-time/run-in-real-time.ts';
import { whyNoLinuxWorld } from '../../../../src/worlds/local/support.ts';
import { check } from '../../../checkers/story.ts';
import { project } from '../../node/project.ts';

const FILES = {
  'package.json': '{ "type": "module" }',
  'bank.mjs': `
import { appendFileSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { hostname } from 'node:os';
createServer((request, response) => {
  if (request.method === 'POST') appendFileSync('balance', '1');
  response.end([hostname(), request.socket.remoteAddress, readFileSync('balance', { encoding: 'utf8', flag: 'a+' })].join(' '));
}).listen(3000, () => console.log('open'));`,
};

const TOOLS = new URL('../../../../dist/src/worlds/hosts/real-time/current-tools.js', import.meta.url).href;

const TELLER = `
import { always, sometimes } from '${TOOLS}';
always('sums are right', 1 + 1 === 3);
if (1 + 1 === 3) sometimes('it gets here');
console.log('told');`;

/** Gives each who asks the next number. */
const TICKETS = `
import { createServer } from 'node:http';
let last = 0;
createServer((_, response) => response.end(String(++last))).listen(3000);`;

/** Takes tickets, and ends in the midst of an operation, right after another one. */
const TAKER = `
import { record } from '${TOOLS}';
const ask = async () => Number(await (await fetch('http://tickets:3000/')).text());
for (let i = 0; i < 100; i++) await record('take', null, ask);
record('wait', null, () => new Promise((resolve) => setTimeout(resolve, 1e6)));
await record('end', null, () => 2n);
if (process.argv[2] === 'dies') process.kill(process.pid, 'SIGKILL');`;

const run = (body: string) => {
  const text = `
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { test } from 'momus/test';
const ask = async (method) => (await (await fetch('http://bank:3000/', { method, signal: AbortSignal.timeout(1000) })).text()).split(' ');
test('it', async ({ host, network, faults, record, check, sleep, random }) => {${body}});`;
  const programs = {
    'worker.mjs': 'for (;;) await new Promise((resolve) => setTimeout(resolve, 50));',
    'teller.mjs': TELLER,
    'tickets.mjs': TICKETS,
    'taker.mjs': TAKER,
  };
  const file = join(project({ ...FILES, ...programs, 'a.test.mjs': text }), 'a.test.mjs');
  return runInRealTime({ file, test: 'it', seed: 1 }, 'linux');
};

test.skipIf(whyNoLinuxWorld() !== undefined)(
  'hosts have networks, disks and names of their own',
  { tags: ['needs-tun'] },
  async () => {
    const { thrown } = await run(`
  await host('bank').start('bank.mjs');
  assert.deepEqual(await ask('GET'), ['bank', '::ffff:' + host('test').address, '']);
  assert.deepEqual(await host('ann').run(ask, 'POST'), ['bank', '::ffff:' + host('ann').address, '1']);
  network.cut('ann', 'bank');
  await assert.rejects(host('ann').run(ask, 'POST'), { name: 'TimeoutError' });
  await ask('POST');
  network.heal();
  await host('bank').restart();
  assert.equal((await ask('GET'))[2], '11');
  await host('bank').losePower();
  await assert.rejects(ask('GET'));
  await host('bank').restart();
  assert.equal((await ask('GET'))[2], '');
  assert.equal(existsSync(new URL('balance', import.meta.url)), false);
  assert.match(host('bank').output, /open/);`);
    expect(thrown).toBeUndefined();
  },
);

test.skipIf(whyNoLinuxWorld() !== undefined)(
  'programs are any of this machine, and what they promise is heard',
  { tags: ['needs-tun'] },
  async () => {
    const { thrown, history, output } = await run(`
  await host('db').start('redis');
  await host('shell').start('sh', '-c', 'echo $0 said $1; exit 0', 'sh', 'hello');
  assert.equal(host('shell').output, 'sh said hello\\n');
  await host('worker').start('worker.mjs');
  await host('teller').start('node', 'teller.mjs');
  await assert.rejects(host('shell').start('sh', '-c', 'echo no >&2; exit 3'), /ended with code 3 before it was ready: .*no/);
  await assert.rejects(host('shell').start('nothing.mjs'), /there is no file .*nothing.mjs/);`);
    expect(thrown).toBeUndefined();
    expect(output.teller).toEqual(['told']);
    const promises = Array.from(history).filter(({ f }) => f === 'promise');
    const always = { promise: 'always', name: 'sums are right' };
    expect(promises.map(({ node, value }) => [node, value])).toEqual([
      ['teller', always],
      ['teller', { promise: 'sometimes', name: 'it gets here' }],
      ['teller', { ...always, held: false, at: 'teller.mjs:3:1' }],
    ]);
  },
);

test.skipIf(whyNoLinuxWorld() !== undefined)(
  'what programs record stands in the order in which it happened, whatever ends them',
  { tags: ['needs-tun'] },
  async () => {
    const { thrown, history } = await run(`
  await host('tickets').start('tickets.mjs');
  const take = (name, how) => host(name).start('node', 'taker.mjs', how);
  const ask = async () => Number(await (await fetch('http://tickets:3000/')).text());
  const dying = assert.rejects(take('ann', 'dies'), /ended by SIGKILL/);
  const others = Promise.all([dying, take('bob'), take('cid')]);
  let isOver = false;
  others.finally(() => { isOver = true; });
  while (!isOver) await record('take', null, ask);
  await others;
  await host('bob').kill();`);
    expect(thrown).toBeUndefined();
    const tickets: Pick<Model<number>, 'init' | 'step'> = {
      init: () => 0,
      step: (last, { result }) => (result === last + 1 ? last + 1 : undefined),
    };
    const taken = historyOf(Array.from(history).filter(({ f }) => f === 'take'));
    expect(taken.length).toBeGreaterThan(600);
    expect(check(linearizable({ model: tickets }), taken)).toMatchObject({ valid: true });
    const ends = Array.from(history).filter(({ f, type }) => /^(wait|end)$/.test(f) && type !== 'invoke');
    expect(ends.map(({ node, f, type, value, error }) => [node, f, type, value, error]).sort()).toEqual([
      ['ann', 'end', 'ok', 2, undefined],
      ['ann', 'wait', 'info', null, 'its program has ended'],
      ['bob', 'end', 'ok', 2, undefined],
      ['bob', 'wait', 'info', null, 'killed'],
      ['cid', 'end', 'ok', 2, undefined],
    ]);
  },
);
