// @module-tag slow
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { compiled } from '../../cli/compiled.ts';
import { temporaryFolder } from '../../histories/temporary.ts';
import { moduleWith, withCompiledLoader } from './compiled-loader.ts';

const temporary = temporaryFolder();

/** Writes files into a folder of their own, and gives it. */
function folderWith(name: string, files: Readonly<Record<string, string>>): string {
  const folder = temporary(name);
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    writeFileSync(join(folder, file), text);
  }
  return folder;
}

const good = moduleWith();

/** Each with what is wrong in it, as it is told. Each version of Node has its own words for syntax errors, so those are left out. */
const MODULES: Readonly<Record<string, readonly [text: string, mistake: string]>> = {
  'syntax.mjs': ['export const system = {\n  name: "x",\n', 'syntax.mjs:3:1: SyntaxError: '],
  'syntax.cjs': [
    'const a = 1;\n\n  const b = a +* 2;\nexports.system = b;',
    'syntax.cjs:3:16: SyntaxError: ',
  ],
  'syntax.ts': [
    'const a: number = 1;\n\n  const b = a +* 2;\nexport let system;',
    'syntax.ts:3:16: SyntaxError: ',
  ],
  'in-another.mjs': ['import "./deep/wrong.mjs";\nexport let system;', 'deep/wrong.mjs:2:7: SyntaxError: '],
  'package.mjs': [
    'import "node:fs";\nimport x from "leftpadd";\nexport let system;',
    'package.mjs:2:16: can\'t find package "leftpadd"; npm install leftpadd',
  ],
  'file.mjs': [
    'import x from "./deep/right";\nexport let system;',
    'file.mjs:1:16: no file deep/right (did you mean "right.mjs"?)',
  ],
  'export.mjs': [
    'import {\n  rihgt } from "./deep/right.mjs";\nexport let system;',
    'export.mjs:2:3: "./deep/right.mjs" exports no "rihgt" (did you mean "right"?)',
  ],
  'throws.mjs': [
    'const f = () => null.x;\n\nf();\nexport let system;',
    "throws.mjs:1:22: TypeError: Cannot read properties of null (reading 'x')",
  ],
  'throws.ts': [
    'interface X {\n  a: 1;\n}\nthrow new Error("no");\nexport let system;',
    'throws.ts:4:7: Error: no',
  ],
  'text.mjs': ['throw "boom";\nexport let system;', 'text.mjs: threw boom'],
  'empty.mjs': ['', 'empty.mjs: exports nothing, but no "system"'],
  'default.mjs': [
    good.replace('const system =', 'default'),
    'default.mjs: exports "default", but no "system"; write export const system = { ... }',
  ],
  'string.mjs': [
    'export const system = "raft";',
    'string.mjs:1:14: system: expected { name, about, assumes, ... }',
  ],
  'model.mjs': [
    good.replace('fair-loss', 'fairloss'),
    'model.mjs:6:14: system.assumes.network: unknown value "fairloss" (did you mean "fair-loss"?)',
  ],
  'guarantee.mjs': [
    good.replace('linearizable', 'linearisable'),
    'guarantee.mjs:7:27: system.guarantees.safety.0: unknown value "linearisable" (did you mean "linearizable"?)',
  ],
  'workload.mjs': [
    good.replace('register:', 'registr:'),
    'workload.mjs:8:13: unknown workload "registr" (did you mean "register"?)',
  ],
  'function.mjs': [
    good.replace("'write'", "'wriet'"),
    'function.mjs:8:33: workload register has no "wriet" (did you mean "write"?)',
  ],
  'missing.mjs': [
    good.replace(/ {2}about.*\n/, ''),
    'missing.mjs:3:14: system.about is missing: expected a string',
  ],
  'deploy-throws.mjs': [
    good.replace('() => ({ program:', '() => null.x ?? ({ program:'),
    "deploy-throws.mjs:9:3: deploy threw TypeError: Cannot read properties of null (reading 'x')",
  ],
  'deploy-nothing.mjs': [
    good.replace(/=> \(\{ program.*/, '=> {}'),
    'deploy-nothing.mjs:9:3: deploy returns undefined, where { program, client } was expected',
  ],
  'deploy-class.mjs': [
    good.replace('() => new Program()', 'Program'),
    'deploy-class.mjs:9:3: deploy returns a class as its program',
  ],
  'never.mjs': [
    'await new Promise(() => {});\nexport let system;',
    'never.mjs: never finishes loading; is there an await at the top level that never resolves?',
  ],
};

test('what is wrong in a module is told with its place', async () => {
  const texts = Object.entries(MODULES).map(([file, [text]]) => [file, text]);
  const folder = folderWith('mistakes', {
    ...Object.fromEntries(texts),
    'deep/wrong.mjs': 'const a = 1;\nconst a = 2;',
    'deep/right.mjs': 'export const right = 1;',
  });
  const told = await withCompiledLoader(
    folder,
    `const told = {};
for (const file of ${JSON.stringify(Object.keys(MODULES))})
  told[file] = await load(file).then(() => 'nothing', (error) => \`\${error.name}: \${error.message}\`);
tell(told);`,
  );
  for (const [file, [, mistake]] of Object.entries(MODULES))
    expect((told as Record<string, string>)[file]).toMatch(
      new RegExp(`^UsageError: ${quoted(mistake)}[^\\n]*(?<=\\S)$`),
    );
});

function quoted(text: string): string {
  return text.replace(/[^\w\s]/g, '\\$&');
}

test('a module is loaded once, and again when it or what it imports has changed', async () => {
  const files = ['ts', 'mjs', 'cjs'];
  const changes = `const changes = {};
for (const type of ${JSON.stringify(files)}) {
  const cjs = type === 'cjs';
  const own = (name) => write('main.' + type, (cjs ? "const { about } = require('./part.cjs'); exports.system" : "import { about } from './part." + type + "'; export const system") +
    " = { ...globalThis.good, about, name: '" + name + "' };");
  const part = (about) => write('part.' + type, (cjs ? 'exports.about' : 'export const about') + " = '" + about + "';");
  const seen = [];
  const see = async () => { const { name, about } = await load('main.' + type); seen.push(name + about); };
  own('a'); part('1'); await see();
  const first = await load('main.' + type);
  seen.push(first === (await load('main.' + type)));
  part('2'); await see();
  own('b'); await see();
  write('main.' + type, 'const const exports'); await see().catch((error) => seen.push(error.name));
  own('c'); await see();
  changes[type] = seen;
}
tell(changes);`;
  const folder = folderWith('changes', { 'good.mjs': good });
  const seen = ['a1', true, 'a2', 'b2', 'UsageError', 'c2'];
  expect(
    await withCompiledLoader(folder, `globalThis.good = (await import('./good.mjs')).system;\n${changes}`),
  ).toEqual(Object.fromEntries(files.map((type) => [type, seen])));
});

test('what TypeScript throws is placed in its source, whatever package.json says', async () => {
  const source = `${moduleWith('x = 1;')}
interface Gone {
  a: string;
}
export function fail(gone?: Gone): string { return gone!.a; }
`;
  const program = `system._fail = fail;`;
  const files = ['commonjs/a.ts', 'commonjs/a.mts', 'commonjs/a.cts', 'module/a.ts', 'module/a.mts'];
  const folder = folderWith('places', {
    ...Object.fromEntries(files.map((file) => [file, source + program])),
    'commonjs/package.json': '{ "type": "commonjs" }',
    'module/package.json': '{ "type": "module" }',
  });
  const thrown = await withCompiledLoader(
    folder,
    `const thrown = [];
for (const file of ${JSON.stringify(files)}) {
  const { _fail: fail } = await load(file);
  try { fail(); } catch (error) { thrown.push(thrownBy(error)); }
}
tell(thrown);`,
  );
  expect(thrown).toEqual(
    files.map((file) => ({
      error: "TypeError: Cannot read properties of undefined (reading 'a')",
      at: `${file.slice(-5).replace(/^.*\//, '')}:15:58`,
      stack: [expect.stringContaining('fail'), expect.any(String)],
    })),
  );
});

test.each([
  ['setTimeout(() => process.exit(0), 1);', 'process.exit(0) was called, outside of any run'],
  ['setTimeout(() => { throw new Error("late"); }, 1);', 'Error: late was thrown, outside of any run'],
  ['Promise.reject(new Error("late"));', 'Error: late was thrown, outside of any run'],
])('%s in a module does not pass for a verdict', async (line, told) => {
  const folder = folderWith(`outside-${line.length}`, { 'mine.mjs': `${good}${line}` });
  const file = join(folder, 'mine.mjs');
  const { exitCode, stderr } = await compiled('test', file, '--store', join(folder, 'store'));
  expect(stderr).toMatch(new RegExp(`mine\\.mjs:11:\\d+: ${quoted(told)}`));
  expect(exitCode).toBe(64);
});
