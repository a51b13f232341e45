// @module-tag slow
// @module-tag node-internals
import { test } from 'vitest';
import { expectLikeNode } from './like-node.ts';

/** Says what it finds, from both kinds of modules, and where it is itself. */
const MAIN = `
import { createRequire } from 'node:module';
const require = createRequire(import.meta.url);
for (const name of ['tool', 'other', '@my/part', 'gone']) {
  await import(name).then((all) => console.log(all.default), ({ code }) => console.log(code));
  try { console.log(require(name), require.resolve(name)); } catch ({ code }) { console.log(code); }
}
console.log(import.meta.url, process.argv[1], process.cwd());`;

/** Packages that need each other, below this folder. */
function packages(modules: string) {
  return {
    [`${modules}/tool/package.json`]: '{ "name": "tool" }',
    [`${modules}/tool/index.js`]: 'exports.at = __filename; exports.other = require("other");',
    [`${modules}/other/index.js`]: 'exports.at = __filename;',
    [`${modules}/@my/part/index.js`]: 'exports.at = __filename; exports.other = require("other");',
  };
}

test.each<[string, Record<string, string>, Record<string, string>, string?]>([
  [
    'node_modules is a link, as to a cache',
    { 'app/main.mjs': MAIN, 'app/package.json': '{}', ...packages('cache/node_modules') },
    { 'app/node_modules': '../cache/node_modules' },
  ],
  [
    'it leads to a folder of another name, in which packages don’t find each other',
    { 'app/main.mjs': MAIN, 'app/package.json': '{}', ...packages('cache/123') },
    { 'app/node_modules': '../cache/123' },
  ],
  [
    'a link leads to a link',
    { 'app/main.mjs': MAIN, 'app/package.json': '{}', ...packages('cache/2/node_modules') },
    { 'app/node_modules': '../cache/latest/node_modules', 'cache/latest': '2' },
  ],
  [
    'it is that of a folder above the project',
    { 'packages/app/main.mjs': MAIN, 'packages/app/package.json': '{}', ...packages('cache/node_modules') },
    { node_modules: 'cache/node_modules' },
  ],
  [
    'in the cache there are links, too',
    { 'app/main.mjs': MAIN, 'app/package.json': '{}', ...packages('store/node_modules') },
    {
      'app/node_modules': '../cache/node_modules',
      'cache/node_modules/tool': '../../store/node_modules/tool',
      'cache/node_modules/@my': '../../store/node_modules/@my',
    },
  ],
  [
    'the project is reached by a link',
    { 'real/app/main.mjs': MAIN, 'real/app/package.json': '{}', ...packages('real/node_modules') },
    { here: 'real/app' },
    'here/main.mjs',
  ],
  [
    'the program itself is a link',
    { 'real/app/main.mjs': MAIN, 'real/app/package.json': '{}', ...packages('real/node_modules') },
    { 'bin/start.mjs': '../real/app/main.mjs' },
    'bin/start.mjs',
  ],
])('packages are found as Node finds them where %s', (_, files, links, main) => {
  expectLikeNode(files, links, main);
});
