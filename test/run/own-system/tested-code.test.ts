// @module-tag slow

import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { resolveSpec } from '../../../src/core/spec/resolve.ts';
import { registryWith } from '../../../src/run/user-files/registry-with.ts';
import { filesNamedBy, withNamedFiles } from '../../../src/run/user-files/source-files.ts';
import { codeId } from '../../../src/run/user-files/tested-code.ts';
import { inShell, storedRun } from '../../cli/in-shell.ts';
import { project } from '../../worlds/node/project.ts';
import { registerProject } from './register-server.ts';

const TEST = ['test', './store.mjs', '--nemesis', 'none', '--no-report'];

// The server drops writes only if every variable reaches it.
test('variables reach the server through a hook, an import and a computed name, and a replay has their values', async () => {
  const folder = registerProject(
    "{ SYNC: process.env.FIRST + early.SECOND + process.env['third'.toUpperCase()] }",
    "const { SECOND = '' } = process.env; export const early = { SECOND };",
  );
  expect(
    await inShell(folder, { ...{ FIRST: 'o', SECOND: 'f', THIRD: 'f' }, UNRELATED: 'x' }, ...TEST),
  ).toMatchObject({ code: 1 });
  const { id, spec } = storedRun(folder);
  expect(parse(spec).variables).toMatchObject({ FIRST: 'o', SECOND: 'f', THIRD: 'f' });
  expect(spec).not.toContain('UNRELATED');
  const changed = Object.fromEntries(
    Object.keys({ FIRST: 'o', SECOND: 'f', THIRD: 'f' }).map((name) => [name, 'on']),
  );
  expect((await inShell(folder, changed, 'replay', id)).text).toContain('✓ the same run');
});

test('the identity of the code depends on imports, programs and variables, but not on the directory', async () => {
  const idOf = async (folder: string, variables = {}) => {
    const input = { system: join(folder, 'store.mjs'), seed: 1, variables };
    return codeId([resolveSpec(input, await registryWith({ system: input.system }))]);
  };
  const folder = registerProject();
  const ids = [await idOf(folder)];
  writeFileSync(join(folder, 'notes.txt'), 'unrelated');
  expect([await idOf(folder), await idOf(registerProject())]).toEqual([ids[0], ids[0]]);
  for (const file of ['store.mjs', 'config.mjs', 'server.mjs', 'checksums.mjs']) {
    appendFileSync(join(folder, file), '\n;');
    ids.push(await idOf(folder));
  }
  ids.push(await idOf(folder, { SYNC: 'off' }));
  expect(new Set(ids).size).toBe(6);
});

test('the files of a command include its options and what its scripts name', () => {
  const folder = project({
    'run.sh': 'exec python3 main.py',
    'main.py': 'from pkg import log',
    'store.conf': '',
    'other.py': '',
    'store.log': '',
  });
  mkdirSync(join(folder, 'pkg'));
  writeFileSync(join(folder, 'pkg/log.py'), '');
  const line = `${folder}/run.sh --config=${folder}/store.conf >> ${folder}/store.log`;
  const files = withNamedFiles(filesNamedBy({ name: 'store', command: ['sh', '-c', line] }));
  expect(files.map((file) => relative(folder, file))).toEqual([
    'run.sh',
    'store.conf',
    'main.py',
    'pkg/log.py',
  ]);
});
