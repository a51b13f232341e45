// @module-tag slow
// @module-tag randomized
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { fingerprint } from '../../../histories/fingerprint.ts';
import type { History } from '../../../histories/history.ts';
import type { Op } from '../../../histories/op.ts';
import { runInWorker } from '../../../src/worlds/hosts/worker-process/run-in-worker.ts';
import { seeds } from '../../effort.ts';
import { keepProjects, project } from '../node/project.ts';
import { failureOf } from './failure-of.ts';

keepProjects();

/** Programs that write a file at one go, in place or anew, and read it when they start. As CommonJS, they restart faster. */
const writer = (write: string) => `
const { appendFileSync, closeSync, existsSync, fsyncSync, openSync, readFileSync, renameSync, writeFileSync } = require('node:fs');
const sync = (path) => {
  const file = openSync(path, 'r');
  fsyncSync(file);
  closeSync(file);
};
const text = JSON.stringify('x'.repeat(2000));
if (existsSync('/data/a')) JSON.parse(readFileSync('/data/a', 'utf8'));
setInterval(() => {
  ${write}
}, 5);`;

const FILES = {
  'in-place.cjs': writer("writeFileSync('/data/a', text); sync('/data/a'); sync('/data');"),
  'anew.cjs': writer(
    "writeFileSync('/data/b', text); sync('/data/b'); renameSync('/data/b', '/data/a'); sync('/data');",
  ),
  'says.cjs': `
const { appendFileSync } = require('node:fs');
setInterval(() => {
  appendFileSync('/data/a', '.');
  console.log('.');
  appendFileSync('/data/b', '.');
}, 5);`,
  'reader.cjs': `
const { existsSync, readFileSync } = require('node:fs');
setInterval(() => existsSync('/data/a') && JSON.parse(readFileSync('/data/a', 'utf8')), 3);`,
  'all.test.mjs': `
import { statSync } from 'node:fs';
import { test } from 'momus/test';

for (const program of ['in-place.cjs', 'anew.cjs']) {
  for (const fault of ['kill', 'losePower'])
    test(program + ' ' + fault, async ({ host, sleep, random }) => {
      const pc = host('pc');
      await pc.start(program);
      for (let i = 0; i < 20; i++) {
        await sleep(10 + random(10));
        fault === 'kill' ? pc.kill() : pc.losePower('prefix');
        await pc.restart();
      }
    });
  for (const nemesis of ['kill:interval=50ms,duration=25ms', 'disk:kinds=lose-unsynced,interval=50ms,duration=25ms'])
    test(program + ' faults ' + nemesis.split(':')[0], async ({ host, faults }) => {
      await host('pc').start(program);
      await faults({ for: '1 s', [nemesis]: 'pc' });
    });
  test(program + ' read', async ({ host, sleep }) => {
    await host('pc').start(program);
    await host('pc').start('reader.cjs');
    await sleep('1 s');
  });
}

test('read beside a traced program', async ({ host, sleep }) => {
  await host('other').start('sh', '-c', 'while :; do sleep 1; done');
  await host('pc').start('in-place.cjs');
  await host('pc').start('reader.cjs');
  await sleep('1 s');
});

test('says', async ({ host, sleep, random, record }) => {
  const pc = host('pc');
  await pc.start('says.cjs');
  for (let i = 0; i < 30; i++) {
    await sleep(10 + random(10));
    pc.kill();
    const [a, b] = pc.run(() => ['/data/a', '/data/b'].map((file) => statSync(file).size));
    await record('written', null, () => [a, pc.output.split('\\n').length - 1, b]);
    await pc.restart();
  }
});`,
};

/** Runs one of the tests with some seeds. */
async function runs(name: string, tried: readonly number[]) {
  const file = join(project(FILES), 'all.test.mjs');
  const all = [];
  for (const seed of tried) all.push(await runInWorker({ file, test: name, seed }));
  return all;
}

function eventsOf(history: History): Op[] {
  return Array.from({ length: history.length }, (_, i) => history.op(i));
}

const WAYS = ['kill', 'faults disk', 'read'];

test.each(WAYS)('a file that is rewritten at one go, in place, is found torn: %s', async (way) => {
  let isTorn = false;
  for (let seed = 1; seed <= 10 && !isTorn; seed++) {
    const [run] = await runs(`in-place.cjs ${way}`, [seed]);
    isTorn = JSON.stringify(eventsOf(run!.history)).includes('end of JSON input');
  }
  expect(isTorn).toBe(true);
});

test.each(WAYS)('one that is written anew and renamed never is: %s', async (way) => {
  for (const { history } of await runs(`anew.cjs ${way}`, seeds(1))) {
    expect(failureOf({ history })).toBeUndefined();
    expect(JSON.stringify(eventsOf(history))).not.toMatch(/crash|exit/);
  }
});

test('a killed program has said nothing after the call at which it was killed', async () => {
  const [one, again] = await runs('says', [1, 1]);
  const written = eventsOf(one!.history).filter(({ f, type }) => f === 'written' && type === 'ok');
  const counts = written.map(({ value }) => value as [number, number, number]);
  expect(counts).toHaveLength(30);
  // Each life may have ended between two of the three.
  for (const [i, [a, printed, b]] of counts.entries()) {
    expect(a - printed).toBeGreaterThanOrEqual(0);
    expect(printed - b).toBeGreaterThanOrEqual(0);
    expect(a - b).toBeLessThanOrEqual(i + 1);
  }
  const [a, , b] = counts.at(-1)!;
  expect(a).toBeGreaterThan(b);
  expect(fingerprint(again!.history)).toBe(fingerprint(one!.history));
});
