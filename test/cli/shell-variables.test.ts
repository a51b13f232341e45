// @module-tag slow
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { projectWith } from '../worlds/hosts/project-with.ts';
import { inShell, storedRun } from './in-shell.ts';

const testFile = (top: string, body: string, options = '{}') => `
import assert from 'node:assert/strict';
import { test } from 'momus/test';
${top}
test(globalThis.name ?? 'it', ${options}, async ({ host, record }) => {
${body}
});`;

test('a test reads variables in the usual ways, and replays in another shell', async () => {
  const top = `
import { env as imported } from 'node:process';
import { execFileSync } from 'node:child_process';
import { read, probe } from 'settings';
import { config } from './config.mjs';
const { SHOP_A } = process.env;
globalThis.name = 'mode ' + SHOP_A;`;
  const body = `
const computed = (letter) => ['SHOP', letter].join('_');
process.env.SHOP_SET = 'own';
delete process.env.SHOP_DELETED;
const seen = {
  destructured: SHOP_A,
  computed: process.env[computed('B')],
  imported: imported[computed('C')],
  has: [computed('D') in process.env, Object.hasOwn(process.env, computed('E'))],
  byPackage: read('SHOP_F'),
  spreadElsewhere: config,
  spread: { ...process.env }.SHOP_H,
  byPrefix: Object.keys(process.env).filter((name) => name.startsWith('FLAG_')),
  cloned: structuredClone(process.env).SHOP_H,
  inChild: execFileSync('node', ['-p', 'process.env.SHOP_H'], { encoding: 'utf8' }),
  changed: [process.env.SHOP_SET, process.env.SHOP_DELETED],
  unset: process.env.SHOP_UNSET,
  probed: probe(),
  home: process.env.HOME,
};
await record('see', null, () => JSON.stringify([seen, { ...process.env }]));
assert.deepEqual(seen, {
  ...{ destructured: 'a', computed: 'b', imported: 'c', has: [true, true], byPackage: 'f', spreadElsewhere: 'g' },
  ...{ spread: 'h', byPrefix: ['FLAG' + '_X', 'FLAG' + '_Y'], cloned: 'h', inChild: 'h\\n', changed: ['own', undefined] },
  ...{ unset: undefined, probed: undefined, home: '/home' },
});`;
  const folder = projectWith([], {
    'it.test.mjs': testFile(top, body),
    'config.mjs': 'export const config = { ...process.env }.SHOP_G;',
  });
  mkdirSync(join(folder, 'node_modules/settings'));
  writeFileSync(
    join(folder, 'node_modules/settings/index.js'),
    'exports.read = (name) => process.env[name]; exports.probe = () => process.env.PGPORT;',
  );
  const used = {
    ...Object.fromEntries([...'ABCDEFGH'].map((letter) => [`SHOP_${letter}`, letter.toLowerCase()])),
    ...{ FLAG_Y: '1', FLAG_X: '1' },
  };
  const others = { SHOP_SET: 'x', SHOP_DELETED: 'x', PGPORT: '1', UNRELATED: 'x' };
  const first = await inShell(folder, { ...used, ...others }, 'test', './it.test.mjs');
  expect(first).toMatchObject({
    code: 0,
    text: expect.stringContaining('config.mjs:1 enumerates process.env'),
  });
  const { id, spec } = storedRun(folder);
  const { variables } = parse(spec);
  expect(variables).toMatchObject({ ...used, SHOP_UNSET: null });
  expect(spec).not.toMatch(/PGPORT|UNRELATED/);
  const elsewhere = await inShell(
    folder,
    { SHOP_A: 'z', SHOP_UNSET: 'z', FLAG_Z: '1', MORE: 'z' },
    'replay',
    id,
  );
  expect(elsewhere).toMatchObject({ code: 0, text: expect.stringContaining('✓ the same run') });
});

test('a secret is readable but not stored, and a replay without it says so', async () => {
  const folder = projectWith([], {
    'it.test.mjs': testFile('', "assert.equal(process.env.SHOP_TOKEN.length, 'hunter2'.length);"),
  });
  const secret = { SHOP_TOKEN: 'sesame!' };
  expect((await inShell(folder, secret, 'test', './it.test.mjs')).code).toBe(0);
  const { id, spec } = storedRun(folder);
  expect(spec).not.toContain('sesame');
  expect((await inShell(folder, secret, 'replay', id)).code).toBe(0);
  expect(await inShell(folder, {}, 'replay', id)).toMatchObject({
    code: 64,
    text: expect.stringContaining('the recorded run read SHOP_TOKEN from its shell'),
  });
});

test('in real time the variables that the file mentions are stored and set again', async () => {
  const body = "assert.equal(structuredClone(process.env).SHOP_MODE, 'fast');";
  const folder = projectWith([], { 'it.test.mjs': testFile('', body, '{ running: {} }') });
  expect(
    (await inShell(folder, { SHOP_MODE: 'fast' }, 'test', './it.test.mjs', '--world', 'running')).code,
  ).toBe(0);
  const { id, spec } = storedRun(folder);
  expect(parse(spec).variables).toEqual({ SHOP_MODE: 'fast' });
  expect((await inShell(folder, { SHOP_MODE: 'slow' }, 'replay', id)).code).toBe(0);
});
