// @module-tag slow
// @module-tag node-internals
import { test } from 'vitest';
import { expectLikeNode } from './like-node.ts';

test('exports are live, and CommonJS has names', () => {
  expectLikeNode({
    'main.mjs': `
import { n, up } from './a.mjs';
import * as all from './a.mjs';
import whole, * as names from './b.cjs';
console.log(n, all);
up();
console.log(n, all.default, whole, names, names.default === whole);`,
    'a.mjs': 'export let n = 1; export const up = () => n++; export default 5;',
    'b.cjs': `
exports.a = 1;
Object.defineProperty(exports, '__esModule', { value: true });
exports.default = 7;`,
  });
});

test('await at the top, import() and microtasks have their turns in order', () => {
  expectLikeNode({
    'main.mjs': `
process.nextTick(() => console.log('tick'));
Promise.resolve().then(() => console.log('microtask'));
import('./a.mjs').then(() => console.log('imported'));
console.log('first');
await 1;
console.log('after');
const { late } = await import('./late.mjs');
console.log(late);
for (const name of ['./fails.mjs', './fails-later.mjs', 'nope'])
  await import(name).catch((error) => console.log(error instanceof Error, error.code, error.message));`,
    'a.mjs': 'console.log("a");',
    'late.mjs': 'export const late = await new Promise((resolve) => setTimeout(resolve, 20, "late"));',
    'fails.mjs': 'throw new Error("at once");',
    'fails-later.mjs': 'await 1; throw new Error("later");',
  });
});

test('JSON needs its attribute, and data: URLs can be imported', () => {
  expectLikeNode({
    'main.mjs': `
import json from './a.json' with { type: 'json' };
console.log(json);
await import('./a.json').catch(({ code, message }) => console.log(code, message));
console.log((await import('data:text/javascript,export default 5')).default);`,
    'a.json': '{ "a": [1] }',
  });
});

test('import.meta tells where the module is', () => {
  expectLikeNode({
    'main.mjs': `
console.log(import.meta, import.meta.resolve('./x.mjs'), import.meta.resolve('node:fs'));
try { import.meta.resolve('nope'); } catch ({ code }) { console.log(code); }
console.log((await import('./other.mjs')).default);`,
    'other.mjs': 'export default import.meta.main;',
  });
});

test('CommonJS can require ES modules that await nothing', () => {
  expectLikeNode({
    'main.cjs': `
const a = require('./a.mjs');
console.log(a, a.__esModule, require('./named.mjs'));
try { require('./awaits.mjs'); } catch ({ code, message }) { console.log(code, message); }
import('./a.mjs').then((again) => console.log(again === a, again.z));`,
    'a.mjs': 'export default 5; export const z = 1; console.log("once");',
    'named.mjs': 'export { x as "module.exports" }; const x = 42;',
    'awaits.mjs': 'await 1;',
  });
});

test('a package with two builds is loaded as this version of Node loads it', () => {
  expectLikeNode({
    'main.mjs': `
import { createRequire } from 'node:module';
import { a } from 'dual';
console.log(a, createRequire(import.meta.url)('dual').a, (await import('dual')).a);`,
    'node_modules/dual/package.json':
      '{ "exports": { "module-sync": "./s.mjs", "import": "./i.mjs", "require": "./r.cjs" } }',
    'node_modules/dual/s.mjs': 'console.log("s"); export const a = "sync";',
    'node_modules/dual/i.mjs': 'console.log("i"); export const a = "import";',
    'node_modules/dual/r.cjs': 'console.log("r"); exports.a = "require";',
  });
});

test('the type of a file comes from its name, its package, or its text', () => {
  expectLikeNode({
    'main.js': `
import './a.js';
import './b/c.js';
console.log(import.meta.filename.slice(-7));`,
    'a.js': 'console.log(typeof module);',
    'b/package.json': '{ "type": "module" }',
    'b/c.js': 'console.log(typeof module);',
  });
});
