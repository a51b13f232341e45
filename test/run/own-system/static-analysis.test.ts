import { join } from 'node:path';
import { expect, test } from 'vitest';
import { asksForRealTime } from '../../../src/run/user-files/static/real-time-tests.ts';
import { exportsSystem } from '../../../src/run/user-files/static/required-export.ts';
import { project } from '../../worlds/node/project.ts';

const IMPORTED = {
  'base.mjs':
    'export const system = { deploy() {} }; export const make = (name) => ({ system: { ...system, name } });',
  'base.cjs': 'exports.system = { deploy() {} };',
  'app.mjs': `export * from './main.ts'; export const state = { running: true, world: 'linux' };`,
  'node_modules/kv/package.json': '{ "exports": { "import": "./kv.mjs" } }',
  'node_modules/kv/kv.mjs': 'export const system = { deploy() {} };',
  'helper.mjs': `import { test } from 'momus/test'; export { test as it };
    export const options = { world: 'linux' };
    export function realTest(name, body) { test(name, options, body); }`,
  'declares.mjs': `import { realTest } from './helper.mjs'; realTest('a', f);`,
};

const fileWith = (source: string) => join(project({ ...IMPORTED, 'main.ts': source }), 'main.ts');

test.each([
  `export const a = 1, system: System = { deploy() {} } satisfies System;`,
  `export { system } from './base.mjs';`,
  `export * from './base.mjs';`,
  `export * from 'kv';`,
  `import { make } from './base.mjs'; export const { system } = make('a');`,
  `import { make } from './base.mjs'; export default make('a');`,
  `import * as base from './base.mjs'; const own = { ...base.system }; export { own as system };`,
  `import { etcd } from 'momus/servers'; export const system = { ...etcd, name: 'a' };`,
  `export const system = (await import(process.env.MODULE)).system;`,
  `export const system = {}; system.deploy = () => {};`,
  `const system = { name: 'a' }; complete(system); export { system };`,
  `class Store { deploy = () => {}; } export const system = new Store();`,
  `const make = (n) => (n > 0 ? make(n - 1) : { deploy }); export const system = make(3);`,
  `module.exports = require('./base.cjs');`,
  `const all = { helper() { a; }, ...require('./base.cjs') }; module.exports = all;`,
  `Object.assign(module.exports, { system });`,
  `exports.system = void 0; exports['system'] = { deploy };`,
  `Object.defineProperty(exports, 'system', { get: () => base.system });`,
  `__exportStar(require('./base.cjs'), exports);`,
  `var all = {}; __export(all, { system: () => system }); module.exports = __toCommonJS(all);`,
  `(function (exports) { exports.system = { deploy }; })(exports);`,
])('a system module: %s', (source) => {
  expect(exportsSystem(fileWith(source), source)).toBe(true);
});

test.each([
  `export const start = () => {}; // export const system = {}`,
  'export const template = `\nexport const system = { deploy }`;',
  `export * from './app.mjs';`,
  `export * from 'missing';`,
  `export { system as platform } from './base.mjs';`,
  `export type { system } from './base.mjs';`,
  `export default express();`,
  `module.exports = { app, routes: { system } };`,
  `export const system = 'You are an assistant. ' + rules;`,
  `export const system = { name: 'billing', start() {} }; console.log(system);`,
  `export function system() {}`,
  `import os from 'node:os'; export const system = os.platform();`,
  `export const system = process.platform;`,
  `export const system = new Map();`,
  `class Actors { spawn() {} } export const system = new Actors();`,
])('not a system module: %s', (source) => {
  expect(exportsSystem(fileWith(source), source)).toBe(false);
});

const asks = (source: string, selection?: string) =>
  asksForRealTime(
    fileWith(
      `import { test } from 'momus/test'; import { it, options, realTest } from './helper.mjs'; ${source}`,
    ),
    selection,
  );

test.each([
  `test('a', { world: 'linux' }, f);`,
  `const running = containers(); test.each(3)('a', { running }, f);`,
  `let running = { hosts: {} }; const all = {}; all.running = running; test('a', all, f);`,
  `describe('a', () => { it('a', { ...options, timeLimit: 1 }, f); });`,
  `realTest('a', f);`,
  `import './declares.mjs';`,
  `for (const world of ['linux']) test(world, { world }, f);`,
  `names.forEach((name) => test(name, options, f));`,
  `test('a', { world: process.env.UNSET_WORLD ?? 'running' }, f);`,
  `require('momus/test').test('a', options, f);`,
])('asks for real time: %s', (source) => {
  expect(asks(source)).toBe(true);
});

test.each([
  `import './app.mjs'; test('running: a', () => ({ world: 'linux' })); // { running }`,
  `test('a', { ...options, world: 'sim', running }, f);`,
  `test('a', { parameters: { running: 1 } }, f);`,
  `test('a', { world: process.env.UNSET_WORLD ? 'linux' : 'sim' }, f);`,
  `test('a', { world: isReal() ? 'linux' : 'sim' }, f);`,
  `test('a', { ...(isReal() ? options : {}) }, f);`,
  `test('a', { running: process.env.UNSET_HOST && { hosts } }, f);`,
  `if (process.env.UNSET_WORLD) realTest('a', f);`,
  "test.skip('a', options, f);",
  "test('a', options, f); test.only('b', f);",
  `other.test('a', options, f);`,
])('does not ask for real time: %s', (source) => {
  expect(asks(source)).toBe(false);
});

test('only the chosen test can ask for real time', () => {
  const source = `test('staging', options, f); test('simulated', f);`;
  expect([asks(source, 'stag'), asks(source, 'simul')]).toEqual([true, false]);
});
