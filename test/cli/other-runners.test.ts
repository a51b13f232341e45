// @module-tag slow
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { projectWith } from '../worlds/hosts/project-with.ts';
import { keepProjects } from '../worlds/node/project.ts';
import { momus } from './momus.ts';

keepProjects();

const WIPE = `import { writeFileSync } from 'node:fs'; writeFileSync(new URL('data.txt', import.meta.url), 'wiped');`;
const BOTH = `import { test } from 'momus/test'; import { describe, it } from 'node:test'; test('passes', () => {});`;

test.each([
  [
    'a node:test suite',
    `import { test } from 'node:test'; test('a', { interleave: true }, () => {});`,
    'written for node:test',
  ],
  [
    'a suite with exports',
    `import { it } from 'vitest'; export const a = 1; it('system', () => {});`,
    'written for vitest',
  ],
  ['a suite that uses globals', `describe('exports', () => {});`, 'written for another test runner'],
  [
    'a suite',
    `describe('a', () => {});`,
    "{ interleave: true }, async ({ host }) => { await host('api').run(",
  ],
  ['a script', '', 'exports nothing'],
  ['a test file that fails to load', `${BOTH} throw new Error('no configuration');`, 'no configuration'],
  [
    "another runner's test with a search",
    `${BOTH} it('a', { interleave: true }, () => {});`,
    'ignores the option interleave',
  ],
  [
    'a group with a search',
    `${BOTH} describe('a', { crashPoints: 5 }, () => {});`,
    'ignores the option crashPoints',
  ],
])('%s is rejected, and changes no real file', async (_, source, message) => {
  const folder = projectWith([], { 'data.txt': 'mine', 'a.test.mjs': `${WIPE}\n${source}` });
  const { code, err } = await momus('test', join(folder, 'a.test.mjs'), '--store', join(folder, '.momus'));
  expect(err.replaceAll(/\s+/g, ' ')).toContain(message);
  expect(code).toBe(64);
  expect(readFileSync(join(folder, 'data.txt'), 'utf8')).toBe('mine');
});

test.each([
  ['test_shop.py', 'def test_a():\n    pass\n', "'-m', 'pytest'"],
  ['shop.json', '\ufeff{ "info": {}, "item": [{ "request": "http://api/" }] }', "newman', 'run'"],
])('for %s, the error has the test that runs it', async (file, source, command) => {
  const { code, err } = await momus('test', join(projectWith([], { [file]: source }), file));
  expect(err).toContain(command);
  expect(code).toBe(64);
});
