// @module-tag slow
import { readFileSync, renameSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { inShell, storedRun } from '../../../cli/in-shell.ts';
import { ROOT } from '../../../source-files.ts';
import { project } from '../project.ts';

const TEST = `
import { readFileSync } from 'node:fs';
import { test } from 'momus/test';
import inherited from 'inherited';
import linked from 'linked';
import { stack } from '@/typed';
test('it', async ({ record }) => {
  const seen = { test: import.meta.url, inherited, linked, stack: stack(), variable: process.env.DATA };
  // Histories replace real paths, so encode them.
  await record('see', null, async () => Buffer.from(JSON.stringify(seen)).toString('hex'));
  await record('read', null, async () => readFileSync(process.env.DATA, 'utf8'));
  console.log(stack());
  throw new Error('the end');
});`;

const TYPED = `enum Compiled { Yes }

export const stack = (): string => new Error(Compiled[0]).stack!.split('\\n')[1]!.trim();`;

test('a test sees its project and packages outside it at fixed paths, and replays after a move', async () => {
  const base = project({
    'a/node_modules/inherited/index.js': 'module.exports = __filename;',
    'a/node_modules/dependency/index.js': 'module.exports = __filename;',
    'a/library/package.json': '{ "name": "@me/linked" }',
    'a/library/index.js': 'module.exports = [__filename, require("dependency")];',
    'a/1/2/3/4/app/package.json': '{ "type": "module" }',
    'a/1/2/3/4/app/tsconfig.json': '{ "compilerOptions": { "paths": { "@/*": ["./src/*"] } } }',
    'a/1/2/3/4/app/node_modules/.keep': '',
    'a/1/2/3/4/app/src/typed.ts': TYPED,
    'a/1/2/3/4/app/data.txt': 'content',
    'a/1/2/3/4/app/it.test.ts': TEST,
  });
  const first = join(base, 'a/1/2/3/4/app');
  symlinkSync(ROOT, join(first, 'node_modules/momus'));
  symlinkSync('../../../../../../library', join(first, 'node_modules/linked'));
  const { text } = await inShell(first, { DATA: join(first, 'data.txt') }, 'test', './it.test.ts');
  expect(text).toContain('it.test.ts:13:9');
  expect(text).toContain('at stack (src/typed.ts:3:36)');
  const { id } = storedRun(first);
  const history = readFileSync(join(first, '.momus/runs', id, 'history.jsonl'), 'utf8');
  expect(history).toContain('"content"');
  expect(JSON.parse(Buffer.from(/[\da-f]{100,}/.exec(history)![0], 'hex').toString())).toEqual({
    test: 'file:///_/_/_/project/it.test.ts',
    inherited: '/_node_modules/_/_/node_modules/inherited/index.js',
    linked: [
      '/_npm-me-linked/_/_/npm-me-linked/index.js',
      '/_node_modules/_/_/node_modules/dependency/index.js',
    ],
    stack: 'at stack (/_/_/_/project/src/typed.ts:3:36)',
    variable: '/_/_/_/project/data.txt',
  });

  renameSync(join(base, 'a'), join(base, 'a longer name'));
  const replay = await inShell(join(base, 'a longer name/1/2/3/4/app'), {}, 'replay', id, '--runs', '0');
  expect(replay.text).toContain('✓ the same run');
});
