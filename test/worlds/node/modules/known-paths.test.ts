// @module-tag slow
// @module-tag node-internals
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { randomOf } from '../../../../src/core/world/random.ts';
import { FileSystem } from '../../../../src/worlds/node/files/file-system.ts';
import { HostFolder } from '../../../../src/worlds/node/files/host-folder.ts';
import { REGULAR } from '../../../../src/worlds/node/files/inode.ts';
import { find } from '../../../../src/worlds/node/files/lookup.ts';
import { ResolutionCache } from '../../../../src/worlds/node/modules/resolution-cache.ts';
import { project } from '../project.ts';
import { type Ran, runFiles, runPrograms } from '../world.ts';

/** What several processes do that one thread runs with the same main file, each on a fresh machine. */
function runAgain(files: Readonly<Record<string, string>>): Omit<Ran, 'files'>[] {
  const cwd = project(files);
  const main = Object.keys(files)[0]!;
  const folder = new HostFolder(cwd);
  return [1, 2, 3].map(() => {
    const { files: _, ...ran } = runPrograms({ machine: main }, { cwd, folders: [folder] }).machine;
    return ran;
  });
}

test('what earlier processes have found changes neither the time nor the chance of later ones', () => {
  const [first, ...later] = runAgain({
    'main.cjs': `
require('a');
try { require('./missing'); } catch {}
console.log(Math.random(), performance.now(), process.hrtime());`,
    'node_modules/a/package.json': '{ "main": "lib" }',
    'node_modules/a/lib/index.js': 'require("./b");',
    'node_modules/a/lib/b.js': '',
  });
  expect(first!.stderr).toBe('');
  for (const ran of later) expect(ran).toEqual(first);
});

test('a module that a program writes is found by itself alone', () => {
  const [first, ...later] = runAgain({
    'main.cjs': `
const { writeFileSync } = require('fs');
const load = () => { try { return require('./made'); } catch ({ code }) { return code; } };
console.log(load(), require('./lib/a'));
writeFileSync(__dirname + '/made.js', 'module.exports = 1;');
console.log(load());`,
    'lib/a/index.js': 'module.exports = "a";',
  });
  expect(first!.stdout).toBe('MODULE_NOT_FOUND a\n1\n');
  for (const ran of later) expect(ran).toEqual(first);
});

test('a machine on which something has changed searches by itself', () => {
  const cwd = project({ 'main.cjs': '', 'settings/index.js': '' });
  const folder = new HostFolder(cwd);
  const main = join(cwd, 'main.cjs');
  const key = `./settings\0${cwd}`;
  const machine = () => {
    const files = new FileSystem({ random: randomOf(1), now: () => 0, wallClock: () => 0 });
    files.mount(folder);
    return files;
  };
  new ResolutionCache(machine(), { [key]: join(cwd, 'settings/index.js') }, main).learn();
  const recalled = (files: FileSystem) => {
    const cache = {};
    new ResolutionCache(files, cache, main).recall();
    return Object.keys(cache);
  };
  expect(recalled(machine())).toEqual([key]);
  const changed = machine();
  const inode = changed.newInode(REGULAR | 0o644);
  changed.rename([{ directory: find(changed.root, cwd), name: 'settings.js', inode }]);
  expect(recalled(changed)).toEqual([]);
});

test('a run is the same wherever its project lies, however many modules it loads', () => {
  const measure = 'console.log(performance.now(), Math.random(), process.hrtime());';
  const packages = {
    'node_modules/a/index.js': 'module.exports = require("./b");',
    'node_modules/a/b.js': '',
    'node_modules/c/package.json': '{ "type": "module", "exports": "./c.js" }',
    'node_modules/c/c.js': 'await null;',
  };
  const ran = [
    runFiles({ 'main.mjs': measure }),
    runFiles({ 'main.mjs': `import 'a'; import 'c'; ${measure}`, ...packages }),
    runFiles({ 'main.cjs': `require('a'); ${measure}`, ...packages }),
  ];
  const deep = project({ 'some/where/else/main.mjs': `import 'a'; ${measure}`, ...packages });
  ran.push(runPrograms({ machine: join(deep, 'some/where/else/main.mjs') }, { cwd: deep }).machine);
  for (const { stdout, stderr } of ran)
    expect({ stdout, stderr }).toEqual({ stdout: ran[0]!.stdout, stderr: '' });
});
