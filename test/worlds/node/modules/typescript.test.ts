// @module-tag slow
// @module-tag node-internals
import { expect, test } from 'vitest';
import { runFiles } from '../world.ts';

const LINES = {
  'main.ts': `
interface Order { readonly id: number }
import { place } from './orders.js';
type Unused = string;

const order: Order = { id: 1 };
console.log(place(order) as unknown);
console.log(new Error('here').stack!.split('\\n')[1]!.replace(/.*\\/|\\)/g, ''));
`,
  'package.json': '{ "type": "module" }',
  'orders.ts': 'export const place = <T extends { id: number }>(order: T): string => "order " + order.id;',
};

test('a TypeScript program runs, imports what is written as .js, and shows its own lines', () => {
  expect(runFiles(LINES)).toMatchObject({ stdout: 'order 1\nmain.ts:8:13\n', stderr: '', code: 0 });
});

test('enums, parameter properties and decorators work, and stacks still show the lines of the file', () => {
  const ran = runFiles({
    'main.ts': `
enum Colour { Red, Green }

function named(_: unknown, { name }: ClassDecoratorContext): void { console.log('decorates', name); }

@named
class Car {
  constructor(readonly colour: Colour) {}

  fail(): never {
    throw new TypeError(Colour[this.colour]);
  }
}
new Car(Colour.Green).fail();
`,
    'package.json': '{ "type": "module" }',
  });
  expect(ran.stdout).toBe('decorates Car\n');
  expect(ran.stderr).toContain('TypeError: Green\n');
  expect(ran.stderr).toMatch(/main\.ts:11:11\)\n.*main\.ts:14:23/);
  expect(ran.code).toBe(1);
});

test('names that the paths of tsconfig.json explain, and files without an extension, are found', () => {
  const ran = runFiles({
    'src/main.ts': "import { a } from '@app/a'; import { b } from './deep'; console.log(a, b);",
    'src/a.ts': 'export const a: number = 1;',
    'src/deep/index.ts': "import { c } from 'config'; export const b: string = c;",
    'config/config.ts': "export const c = 'c' as const;",
    'tsconfig.json': `{ "extends": "./tsconfig.base.json", /* own */ "compilerOptions": { "strict": true, }, }`,
    'tsconfig.base.json':
      '{ "compilerOptions": { "paths": { "@app/*": ["./src/*"], "config": ["./config/config"] } } }',
    'package.json': '{ "type": "module" }',
  });
  expect(ran).toMatchObject({ stdout: '1 c\n', stderr: '', code: 0 });
});

test('CommonJS in TypeScript, with require of another file', () => {
  const ran = runFiles({
    'main.cts': "const { two } = require('./two'); const n: number = two; console.log(n, typeof module);",
    'two.ts': 'exports.two = 2 as number;',
  });
  expect(ran).toMatchObject({ stdout: '2 object\n', stderr: '', code: 0 });
});

test('a mistake in TypeScript is shown with its place', () => {
  const ran = runFiles({ 'main.mts': 'const a: number = 1;\nconst b: = 2;' });
  expect(ran.stderr).toMatch(/main\.mts:2\n[\s\S]*const b: = 2;\n {9}\^\n\nSyntaxError: /);
  expect(ran.code).toBe(1);
});

const COMMONJS = { 'tsconfig.json': '{ "compilerOptions": { "module": "commonjs", "baseUrl": "." } }' };

test('baseUrl applies to a bare name, but not to a built-in module', () => {
  const ran = runFiles({
    'main.ts': "import { a } from 'settings'; import { once } from 'events'; console.log(a, typeof once);",
    'settings.ts': 'export const a = 1;',
    'events.ts': 'export const once = 1;',
    ...COMMONJS,
  });
  expect(ran).toMatchObject({ stdout: '1 function\n', stderr: '', code: 0 });
});

test('a CommonJS project whose main file has a top-level await runs as ES modules', () => {
  const ran = runFiles({
    'main.ts': "import a from './a';\nconsole.log(await a(), __dirname.at(0));",
    'a.ts': 'export default async () => 1;',
    ...COMMONJS,
  });
  expect(ran).toMatchObject({ stdout: '1 /\n', stderr: '', code: 0 });
});

test('a project that tsx runs is CommonJS whatever its tsconfig.json says', () => {
  const ran = runFiles({
    'main.ts': "import { a } from './a.json';\nconsole.log(a, require.main === module);",
    'a.json': '{ "a": 1 }',
    'package.json': '{ "devDependencies": { "tsx": "4" } }',
    'tsconfig.json': '{ "compilerOptions": { "module": "esnext" } }',
  });
  expect(ran).toMatchObject({ stdout: '1 true\n', stderr: '', code: 0 });
});

test('an ES module finds the imports of its package, and a file of a package without its extension', () => {
  const ran = runFiles({
    'main.ts': "import { a } from '#lib/a.js'; import { b } from 'lib/b'; console.log(a, b);",
    'lib/a.ts': 'export const a = 1;',
    'node_modules/lib/package.json': '{}',
    'node_modules/lib/b.js': 'exports.b = 2;',
    'package.json': '{ "type": "module", "imports": { "#lib/*": "./lib/*" } }',
  });
  expect(ran).toMatchObject({ stdout: '1 2\n', stderr: '', code: 0 });
});

test('a tsconfig.json that extends a missing file is an error', () => {
  const ran = runFiles({ 'main.ts': 'export {};', 'tsconfig.json': '{ "extends": "@own/missing" }' });
  expect(ran.stderr).toMatch(/tsconfig\.json: .*@own\/missing/);
  expect(ran.code).toBe(1);
});
