// @module-tag slow

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { momus } from '../../../cli/momus.ts';
import { temporaryFolder } from '../../../histories/temporary.ts';
import { GCC, TRACING } from '../../../suite/requirements.ts';
import { compile } from '../behaviours/build.ts';

const temporary = temporaryFolder();
const canRun = TRACING.isMet() && GCC.isMet();

/** Creates a project with the program of store.c. */
function built(name: string) {
  const project = temporary(name);
  mkdirSync(project);
  compile(join(import.meta.dirname, 'store.c'), join(project, 'store'), ['-O2', '-pthread']);
  return project;
}

/** Runs store.c under the nemesis. */
async function tested(name: string, mode: string, nemesis: string) {
  const project = built(name);
  const source = `import { test } from 'momus/test';
    test('store', { accept: { 'unchecked-fault': 'the program checks its own files' } }, async ({ host, faults }) => {
      host('db').start('./store', '${mode}').catch(() => {});
      await faults({ for: '8 s', 'sites:${nemesis},interval=400ms': ['db'] });
    });`;
  writeFileSync(join(project, 'a.test.mjs'), source);
  const store = `--store=${join(project, '.momus')}`;
  const result = await momus('test', join(project, 'a.test.mjs'), '--seed=1', store);
  const events = readFileSync(join(project, '.momus/runs/a.test-store-1/history.jsonl'), 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  return { ...result, store, events, sites: events.flatMap(({ value }) => value?.site ?? []) };
}

test.runIf(canRun)('a crash at a rare site is found, named and replayed', async () => {
  const { code, sites, store } = await tested('in-place', 'in-place', 'kinds=kill,longest=40ms');
  expect(code).toBe(1);
  expect(sites.at(-1)).toMatch(/^write project\/count in save < compact \[\w+\]$/);
  expect(await momus('replay', 'a.test-store-1', store)).toMatchObject({
    code: 1,
    out: expect.stringContaining('✓ the same run'),
  });
});

test.runIf(canRun)('a correct program survives a crash at each of its sites', async () => {
  const { code, sites } = await tested('safe', 'safe', 'kinds=kill+power-loss,longest=40ms');
  expect(code).toBe(0);
  expect(new Set(sites.map((site) => site.split(' ')[0]))).toEqual(
    new Set(['openat', 'write', 'fsync', 'rename']),
  );
});

test.runIf(canRun)('a stall stops one thread only', async () => {
  const { events, err, out } = await tested('stall', 'safe', 'kinds=stall,longest=4s');
  expect(events.filter(({ value }) => value === 'stalled').length).toBeGreaterThan(3);
  // The other thread ticks every 50 ms, for the whole run.
  const ticks = [...`${out}${err}`.matchAll(/([\d.]+) +db +tick/g)].map(([, time]) => Number(time));
  expect(ticks.length).toBeGreaterThan(100);
  expect(Math.max(...ticks.slice(1).map((time, i) => time - ticks[i]!))).toBeLessThan(0.06);
});

test.runIf(canRun)('an I/O error fails one call only', async () => {
  const { sites, err, out } = await tested('eio', 'safe', 'kinds=eio,longest=40ms');
  const inSave = sites.filter((site) => site.includes(' in save'));
  expect(inSave.length).toBeGreaterThan(3);
  expect(`${out}${err}`.match(/db +EIO/g)).toHaveLength(inSave.length);
});
