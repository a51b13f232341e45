// @module-tag slow
// @module-tag node-internals
import { expect, test } from 'vitest';
import { readdir } from '../../../../src/worlds/node/files/names.ts';
import { project } from '../project.ts';
import { type Ran, runPrograms } from '../world.ts';
import { textOf } from './machine.ts';

/** What a program leaves behind, as `look` sees it, for each of its system calls before which it can be killed; last, when it comes to its end. */
function leftBy<T>(body: string, look: (ran: Ran) => T): T[] {
  const cwd = project({ 'main.js': `const fs = require('node:fs'); ${body}` });
  const left: T[] = [];
  for (let killAfter = 0; ; killAfter++) {
    const { machine } = runPrograms({ machine: 'main.js' }, { cwd, killAfter });
    left.push(look(machine));
    if (machine.code !== null) return left;
  }
}

const REWRITES = `
  fs.writeFileSync('/data/a', 'old');
  console.log('first');
  fs.writeFileSync('/data/a', NEW);
  console.log('second');`;

const text = (ran: Ran) => textOf(ran.files, '/data/a');

test('a kill amid writeFileSync leaves the file empty, and nothing is printed after it', () => {
  for (const NEW of ["'new'", "Buffer.from('new')"]) {
    const left = leftBy(REWRITES.replace('NEW', NEW), (ran) => [text(ran), ran.stdout]);
    expect(left).toContainEqual(['', 'first\n']);
    expect(left).toContainEqual(['new', 'first\n']);
    expect(left.at(-1)).toEqual(['new', 'first\nsecond\n']);
  }
});

test('a kill amid a long write leaves its beginning', () => {
  const lengths = leftBy(REWRITES.replace('NEW', "'x'.repeat(200_000)"), (ran) => text(ran)?.length);
  expect(lengths).toContain(65_536);
  expect(lengths.at(-1)).toBe(200_000);
});

test.each([
  ['rmSync', `fs.rmSync('/data/from', { recursive: true });`],
  ['cpSync', `fs.cpSync('/data/from', '/data/to', { recursive: true });`],
  ['mkdirSync', `fs.mkdirSync('/data/to/b/c', { recursive: true });`],
])('a kill amid %s of a whole tree leaves a part of it', (_, act) => {
  const body = `
    fs.mkdirSync('/data/from');
    for (const name of ['a', 'b', 'c']) fs.writeFileSync('/data/from/' + name, name);
    console.log('begun');
    ${act}`;
  const trees = leftBy(body, ({ files, stdout }) => {
    const tree = (path: string): string[] =>
      readdir(files, path).flatMap(([name, inode]) =>
        inode.names === null ? [name] : [name, ...tree(`${path}/${name}`)],
      );
    return stdout === '' ? '' : tree('/data').join(' ');
  });
  expect(new Set(trees.filter((tree) => tree !== '')).size).toBeGreaterThan(2);
});

test('a file that is written anew and renamed is never seen half', () => {
  const body = `
    fs.writeFileSync('/data/new', 'new');
    fs.renameSync('/data/new', '/data/a');`;
  expect(new Set(leftBy(body, text))).toEqual(new Set([null, 'new']));
});
