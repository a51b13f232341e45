// @module-tag slow
// @module-tag node-internals
import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { HostFolder } from '../../../../src/worlds/node/files/host-folder.ts';
import { find } from '../../../../src/worlds/node/files/lookup.ts';
import { readdir, unlink } from '../../../../src/worlds/node/files/names.ts';
import { machine } from './machine.ts';

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'momus-host-'));
  writeFileSync(join(folder, 'main.js'), 'the program');
  mkdirSync(join(folder, 'node_modules'));
  writeFileSync(join(folder, 'node_modules', 'tool'), 'x'.repeat(100_000));
  chmodSync(join(folder, 'node_modules', 'tool'), 0o700);
  symlinkSync('node_modules/tool', join(folder, 'link'));
});
afterEach(() => rmSync(folder, { recursive: true }));

function withFolder() {
  const simulated = machine();
  simulated.files.mount(new HostFolder(folder));
  return simulated;
}

test('a folder of the real disk is seen at its own path, with its links', () => {
  const { files, read } = withFolder();
  expect(readdir(files, folder).map(([name]) => name)).toEqual(['link', 'main.js', 'node_modules']);
  expect(read(`${folder}/main.js`)).toBe('the program');
  expect(read(`${folder}/link`)).toBe('x'.repeat(100_000));
  expect(find(files.root, `${folder}/link`).mode & 0o777).toBe(0o755);
});

test('what a program writes there stays in memory and goes with the power, down to what was there before', () => {
  const { files, read, write, writeAt } = withFolder();
  writeAt(`${folder}/link`, 'yy', 70_000);
  write(`${folder}/main.js`, 'other');
  write(`${folder}/new`, 'new');
  expect(read(`${folder}/link`)).toBe(`${'x'.repeat(70_000)}yy${'x'.repeat(29_998)}`);
  expect(read(`${folder}/main.js`)).toBe('other');
  expect(readFileSync(join(folder, 'main.js'), 'utf8')).toBe('the program');
  unlink(files, `${folder}/main.js`);
  files.losePower('lost');
  expect(read(`${folder}/main.js`)).toBe('the program');
  expect(read(`${folder}/link`)).toBe('x'.repeat(100_000));
  expect(read(`${folder}/new`)).toBe(null);
});

test('machines that share a folder do not see what others write there', () => {
  const shared = new HostFolder(folder);
  const [one, other] = [machine(), machine()];
  for (const { files } of [one, other]) files.mount(shared);
  one.writeAt(`${folder}/main.js`, 'THE', 0);
  expect(one.read(`${folder}/main.js`)).toBe('THE program');
  expect(other.read(`${folder}/main.js`)).toBe('the program');
});

test('no bit flips in a file that is as it lies on the real disk', () => {
  const { files, read } = withFolder();
  read(`${folder}/main.js`);
  expect(files.flipBit('')).toBe(null);
});

/** A folder that was listed long after its last change: times of files are coarse. */
function listed(): HostFolder {
  utimesSync(folder, 1, 1);
  const host = new HostFolder(folder);
  host.list(host.path);
  host.read(join(host.path, 'main.js'));
  return host;
}

test('a new hidden folder, such as the store, is taken in', () => {
  const host = listed();
  mkdirSync(join(folder, '.momus'));
  expect(host.catchUp()).toBe(true);
  expect(host.list(host.path).map(({ name }) => name)).toEqual(['.momus', 'link', 'main.js', 'node_modules']);
  expect(host.catchUp()).toBe(true);
});

test.each<[string, () => void]>([
  ['a new file', () => writeFileSync(join(folder, '.env'), '')],
  ['a new folder that is not hidden', () => mkdirSync(join(folder, 'main'))],
  ['a file that is gone', () => rmSync(join(folder, 'link'))],
  ['a changed file', () => writeFileSync(join(folder, 'main.js'), 'another program')],
])('%s beside it is a change', (_, change) => {
  const host = listed();
  mkdirSync(join(folder, '.momus'));
  change();
  expect(host.catchUp()).toBe(false);
});
