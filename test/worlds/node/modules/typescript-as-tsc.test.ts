// @module-tag slow
// @module-tag node-internals
// A differential test: each project prints the same under Momus as after `tsc`.
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { commandFor } from '../../../../src/worlds/hosts/installed-programs/command-for.ts';
import { project } from '../project.ts';
import { runFiles } from '../world.ts';
import { TYPESCRIPT_CASES } from './typescript-cases.ts';

const TSC = join(import.meta.dirname, '../../../../node_modules/typescript/bin/tsc');

function output(cwd: string, [program, ...args]: readonly string[]): string {
  const { stdout, stderr } = spawnSync(program!, args, { cwd, encoding: 'utf8' });
  return stdout + stderr;
}

/** `tsc` leaves aliases in its output, so a preloaded script applies the resolutions that `tsc` has reported. */
function outputAfterTsc(files: Readonly<Record<string, string>>): string {
  const cwd = project(files);
  const trace = output(cwd, [process.execPath, TSC, '--traceResolution']);
  const aliases = [...trace.matchAll(/Module name '(@\/.*?)' was successfully resolved to '(.*?)\.ts'/g)];
  writeFileSync(
    join(cwd, 'aliases.cjs'),
    `const Module = require('node:module'), resolve = Module._resolveFilename;
    const aliases = ${JSON.stringify(Object.fromEntries(aliases.map(([, name, file]) => [name, file])))};
    Module._resolveFilename = (name, ...rest) => resolve.call(Module, aliases[name] ?? name, ...rest);`,
  );
  return output(cwd, [process.execPath, '--require', './aliases.cjs', 'main.js']);
}

test.each(TYPESCRIPT_CASES)('%s: simulated and real Node.js agree with tsc', (_, files) => {
  const expected = outputAfterTsc(files);
  expect(expected).toMatch(/^(.{1,40}\n){1,3}$/);
  expect(runFiles(files)).toMatchObject({ stdout: expected, stderr: '', code: 0 });
  const cwd = project(files);
  const found = commandFor('main.ts', [], cwd);
  expect(typeof found === 'string' ? found : output(cwd, found.command)).toBe(expected);
});

test.each(['esnext', 'commonjs'])(
  'with the module option %s, an imported file with import.meta runs as under tsx',
  (module) => {
    const files = {
      'main.ts': `import server from './server'; console.log(server);`,
      'server.ts': `import { basename } from 'node:path'; import config from './config';
      const __filename: string = basename(import.meta.url);
      export default [config.port, __filename, 'import.meta'].join(' ');`,
      'config.ts': 'export default { port: 3000 };',
      'package.json': '{ "devDependencies": { "tsx": "4" } }',
      'tsconfig.json': JSON.stringify({ compilerOptions: { module } }),
    };
    const cwd = project(files);
    const expected = '3000 server.ts import.meta\n';
    expect(output(cwd, [process.execPath, join(TSC, '../../../tsx/dist/cli.mjs'), 'main.ts'])).toBe(expected);
    expect(runFiles(files)).toMatchObject({ stdout: expected, stderr: '', code: 0 });
    const found = commandFor('main.ts', [], cwd);
    expect(typeof found === 'string' ? found : output(cwd, found.command)).toBe(expected);
  },
);

test('a project with tsx has default imports without esModuleInterop, and can still call a namespace import', () => {
  const files = {
    'main.ts': `import path, { sep } from 'node:path'; import * as assert from 'node:assert'; import own from './own';
    assert(true);
    import('node:os').then((os) => console.log(path.join('o', 'k'), sep, own, typeof os.default));`,
    'own.ts': 'export default 1;',
    'package.json': '{ "scripts": { "start": "tsx main.ts" } }',
    'tsconfig.json': '{ "compilerOptions": { "module": "commonjs", "esModuleInterop": false } }',
  };
  const expected = 'o/k / 1 object\n';
  expect(runFiles(files)).toMatchObject({ stdout: expected, stderr: '', code: 0 });
  const cwd = project(files);
  const found = commandFor('main.ts', [], cwd);
  expect(typeof found === 'string' ? found : output(cwd, found.command)).toBe(expected);
});
