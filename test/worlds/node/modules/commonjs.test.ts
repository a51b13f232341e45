// @module-tag slow
// @module-tag node-internals
import { expect, test } from 'vitest';
import { runFiles } from '../world.ts';
import { expectLikeNode } from './like-node.ts';

test('a program runs in virtual time, and ends when nothing is left to happen', () => {
  const ran = runFiles({
    'main.cjs': 'setTimeout(() => console.log(Date.now(), __filename.endsWith("main.cjs")), 1500)',
  });
  expect(ran).toMatchObject({ stdout: '1700000001500 true\n', stderr: '', code: 0, endedAt: 1.5e9 });
});

test("no microtask runs while a module of Node's library is loaded", () => {
  expectLikeNode({
    'main.cjs': `
Promise.resolve().then(() => console.log('microtask'));
console.log(typeof require('node:http').get, typeof require('node:readline').createInterface);`,
  });
});

test('require.cache can be emptied and filled, and modules know one another', () => {
  expectLikeNode({
    'main.cjs': `
const a = require('./a');
delete require.cache[require.resolve('./a')];
console.log(require('./a') === a, require('./a').n);
require.cache[require.resolve('./a')].exports = 5;
console.log(require('./a'));
console.log(require.main === module, module.id, module.parent, module.children.length, module.paths[0]);
console.log(module.isPreloading, module.loaded, Object.keys(require), Object.keys(require.extensions));
console.log(module);`,
    'a.js': 'exports.n = 1; console.log("a runs", module.parent.id, require.main === module.parent);',
  });
});

test('packages are found by their exports and imports, and what is missing gives the messages of Node', () => {
  expectLikeNode({
    'main.cjs': `
console.log(require.resolve('./sub'), require.resolve('x', { paths: [__dirname + '/sub'] }));
for (const name of ['nope', './nope', 'x', 'x/inner', 'x/m.js', '#a', '#b', 'self/b', 'self', 'node:nope', './bad.json', '/']) {
  try {
    console.log(name, require(name));
  } catch (error) {
    console.log(name, error instanceof Error, error.code, error.message, error.requireStack);
  }
}`,
    'package.json': `{
      "name": "self",
      "imports": { "#a": { "import": "./i.mjs", "require": "./r.js" } },
      "exports": { "./b": "./r.js" }
    }`,
    'r.js': 'module.exports = "r";',
    'bad.json': '{ "a": }',
    'sub/index.js': '',
    'sub/node_modules/x/package.json': '{ "main": "m" }',
    'sub/node_modules/x/m.js': '',
    'node_modules/x/package.json': '{ "exports": { ".": "./m.js" } }',
    'node_modules/x/m.js': 'module.exports = 9;',
  });
});

test('modules may need one another, and hear of what is not there yet', () => {
  expectLikeNode({
    'main.cjs': 'console.log(require("./a"));',
    'a.js': 'exports.x = 1; const b = require("./b"); exports.y = b.z; console.log(b.nothere);',
    'b.js': 'const a = require("./a"); console.log(a, a.y); exports.z = 2;',
  });
});

test('packages that change the loader itself find what they change', () => {
  expectLikeNode({
    'main.cjs': `
const Module = require('module');
console.log(Module === module.constructor, Module.builtinModules.length, Module.isBuiltin('fs'), Object.keys(Module).sort());
const load = Module._load;
Module._load = function (name, ...rest) { return name === 'magic' ? 'patched' : load.call(this, name, ...rest); };
console.log(require('magic'));
Module._extensions['.txt'] = (made, file) => { made.exports = require('fs').readFileSync(file, 'utf8'); };
console.log(require('./a.txt'), Module.createRequire(__filename)('./a.txt'));
const own = new Module('/virtual.js');
own.paths = Module._nodeModulePaths(__dirname);
own._compile('module.exports = __filename + 1;', '/virtual.js');
console.log(own.exports);
const { wrap } = Module;
Module.wrap = (text) => wrap('/* more */' + text);
console.log(require('./b'));`,
    'a.txt': 'hello',
    'b.js': 'module.exports = [typeof require, __filename.slice(-4)];',
  });
});

test('eval, new Function and vm run in the realm of the program', () => {
  expectLikeNode({
    'main.cjs': `
const vm = require('vm');
globalThis.q = 5;
console.log(eval('q + 1'), new Function('a', 'return a * q')(4), vm.compileFunction('return a + q', ['a'])(1));
console.log(vm.runInThisContext('(function () { return this === globalThis; })')(), vm.runInThisContext('q'));
vm.runInThisContext('let lexical = 4');
console.log(vm.runInThisContext('lexical'), new vm.Script('q + 2').runInThisContext());
const context = vm.createContext({ console });
vm.runInContext('const own = 1; var shared = 2;', context);
console.log(vm.runInContext('own + shared', context), context.shared, vm.runInNewContext('a + 1', { a: 1 }));
for (const text of ['throw new Error("x")', 'a b']) {
  try { vm.runInThisContext(text, 'file.js'); } catch (error) { console.log(error instanceof Error, error.stack.split('\\n').slice(0, 3)); }
}
import('./a.mjs').then(({ a }) => console.log(a));
eval("import('./a.mjs')").then(({ a }) => console.log(a));`,
    'a.mjs': 'export const a = 1;',
  });
});

test('clocks and chance of other contexts are the simulation’s too', () => {
  const text = `
const vm = require('vm');
console.log(vm.runInNewContext('Date.now()'), vm.runInNewContext('Math.random()') === vm.runInNewContext('Math.random()'));
vm.runInNewContext('Promise.resolve().then(() => log("later"))', { log: console.log });`;
  const ran = runFiles({ 'main.cjs': text });
  expect(ran.stdout).toBe('1700000000000 false\nlater\n');
  expect(runFiles({ 'main.cjs': text }).stdout).toBe(ran.stdout);
});
