// @module-tag slow
// @module-tag node-internals
import { expect, test } from 'vitest';
import { runFiles } from '../world.ts';
import { expectLikeNode } from './like-node.ts';

const ENDINGS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'a function throws': { 'main.cjs': 'function f() {\n  throw new TypeError("bad");\n}\nf();' },
  'a timer throws': { 'main.cjs': 'setTimeout(() => {\n  throw new TypeError("bad");\n}, 5);' },
  'an ES module throws': { 'main.mjs': 'const x = 1;\nthrow new RangeError("bad");' },
  'something thrown is no error': { 'main.cjs': 'throw { a: 1 };' },
  'a promise is rejected': { 'main.cjs': 'Promise.reject(new Error("no"));' },
  'a promise is rejected with a number': { 'main.cjs': 'Promise.reject(5);' },
  'an async function throws after others have awaited it': {
    'main.cjs': `
async function inner() { await 1; throw new Error('deep'); }
async function outer() { await inner(); }
outer();`,
  },
  'an error event has no listener': {
    'main.mjs': `
import { EventEmitter } from 'node:events';
class Client extends EventEmitter {}
const client = new Client();
setTimeout(() => client.emit('error', new Error('lost')), 5);`,
  },
  'an error has causes and fields': {
    'main.cjs': `setTimeout(() => {
  const cause = new TypeError('inner', { cause: { code: 5 } });
  throw Object.assign(new Error('outer', { cause }), { a: { b: { c: { d: { e: 1 } } } } });
}, 5);`,
  },
  'none of several promises is kept': {
    'main.mjs': `await Promise.any([Promise.reject(new Error('a')), Promise.reject(new Error('b'))]);`,
  },
  'an error shows itself in its own way': {
    'main.cjs': `
class Own extends Error { [require('util').inspect.custom]() { return 'mine'; } }
setTimeout(() => { throw new Own('x'); }, 5);`,
  },
  'the handler of uncaught exceptions throws': {
    'main.cjs': `
process.on('uncaughtException', (cause) => { throw new Error('again', { cause }); });
setTimeout(() => { throw new Error('first'); }, 5);`,
  },
  'a listener sets the exit code': {
    'main.cjs': `
process.on('exit', () => { process.exitCode = 5; });
setTimeout(() => { throw new Error('x'); }, 5);`,
  },
  'a handler asks where errors come from': {
    'main.cjs': `
process.on('uncaughtException', ({ message }, origin) => console.log(message, origin));
Promise.reject(new Error('a promise'));
setTimeout(() => { throw new Error('a timer'); }, 5);`,
  },
  'an emitter has too many listeners': {
    'main.cjs': `
const emitter = new (require('events'))();
for (let i = 0; i < 12; i++) emitter.on('x', () => {});`,
  },
  'a package is missing': { 'main.mjs': 'import "nope";' },
  'a file is missing': { 'main.mjs': 'import "./nope.mjs";' },
  'a required file is missing': { 'main.cjs': 'require("./nope");' },
  'a required file is no JavaScript': { 'main.cjs': 'require("./a");', 'a.js': 'let a;\nconst b = = 2;' },
  'an imported file is no JavaScript': { 'main.mjs': 'import "./a.mjs";', 'a.mjs': 'let a;\nconst b = = 2;' },
  'an export is missing': { 'main.mjs': 'import { x } from "./a.mjs";', 'a.mjs': 'export const a = 1;' },
  'a name of CommonJS is missing': { 'main.mjs': 'import { x } from "./a.cjs";', 'a.cjs': 'exports[1] = 1;' },
  'an ES module requires something': { 'main.mjs': 'console.log(typeof require); require("fs");' },
  'a package.json is broken': {
    'main.cjs': 'require("x");',
    'node_modules/x/package.json': '{ "main": ',
  },
};

test.each(Object.entries(ENDINGS))('%s: the program ends as with Node, and says the same', (_, files) => {
  expectLikeNode(files);
});

test('above an uncaught error stands the line of the program, also of TypeScript', () => {
  const { stderr } = runFiles({
    'main.ts': 'interface A {}\nsetTimeout(() => {\n  throw new Error("x");\n}, 5);',
  });
  expect(stderr).toMatch(/\/main\.ts:3\n {2}throw new Error\("x"\);\n {2}\^\n\nError: x\n/);
});

test('stacks show the calls of the program, and who awaits them', () => {
  expectLikeNode({
    'main.mjs': `
console.log(new Error('x').stack);
const inner = async () => { await null; console.log(new Error('y').stack); };
await inner();
console.trace('here');`,
  });
});

test('a program whose main file awaits what never comes ends with 13, and says so', () => {
  const text = 'process.on("exit", (code) => console.log("exit", code)); await new Promise(() => {});';
  const ran = runFiles({ 'main.mjs': text });
  expect(ran.code).toBe(13);
  expect(ran.stderr).toMatch(/^Warning: Detected unsettled top-level await in .*main\.mjs\n$/);
});
