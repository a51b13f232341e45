// @module-tag slow
// @module-tag node-internals
import { spawnSync } from 'node:child_process';
import { transformSync } from 'esbuild';
import { expect, test } from 'vitest';
import { hostFoldersOf } from '../../../../src/worlds/node/files/project-folders.ts';
import { type NodeCommand, readNodeCommand } from '../../../../src/worlds/node/process/node-command.ts';
import { project } from '../project.ts';
import { runPrograms } from '../world.ts';

const COMPILED = transformSync('interface A {}\n\n\nconsole.log(new Error("x").stack!.split("\\n")[1]);', {
  ...{ loader: 'ts', sourcemap: 'inline', sourcefile: 'source.ts' },
}).code;

const FILES = {
  'main.js': `
const limit = () => limit();
let calls;
try { limit(); } catch (error) { calls = error.stack.split('\\n').length; }
process.emitWarning('careful');
console.log(JSON.stringify([process.argv.slice(2), process.execArgv, global.seen, process.env.A, process.env.B, calls]));`,
  'seen.cjs': 'global.seen = [...(global.seen ?? []), process.env.A ?? null];',
  'seen.mjs': 'globalThis.seen = [...(globalThis.seen ?? []), "import"];',
  'own.mjs': 'import which from "some"; console.log(which);',
  'node_modules/some/package.json': '{ "exports": { "special": "./special.js", "default": "./usual.js" } }',
  'node_modules/some/special.js': 'module.exports = "special";',
  'node_modules/some/usual.js': 'module.exports = "usual";',
  'rejects.js': 'Promise.reject(new Error("x")); setTimeout(() => console.log("goes on"), 5);',
  'compiled.js': COMPILED,
  '.env': 'A=1\nB=1\n',
  'more.env': 'B=2\n',
};

test.each([
  'main.js a --require b',
  '-r ./seen.cjs main.js',
  '--require=./seen.cjs --import ./seen.mjs main.js a',
  '--env-file=.env --env-file=more.env -r ./seen.cjs main.js',
  '--env-file more.env --env-file .env main.js',
  '--no-warnings --stack-trace-limit=20 --max-old-space-size=200 -- main.js -x',
  '--max_old_space_size=200 ./main',
  '--conditions special own.mjs',
  '-C other own.mjs',
  '--unhandled-rejections=warn rejects.js',
  '--enable-source-maps compiled.js',
  '-p [process.argv.length,process.execArgv,__filename] a --b',
  '-r ./seen.cjs -pe fs.existsSync("main.js")&&global.seen',
  '--input-type=module --eval=console.log(import.meta.url)',
  '--version',
])('node %s does the same on a simulated machine', (line) => {
  const folder = project(FILES);
  const typed = line.split(' ');
  const real = spawnSync(process.execPath, typed, { cwd: folder, encoding: 'utf8', env: {} });
  const { file, args, flags, text } = readNodeCommand(typed) as NodeCommand;
  const folders = hostFoldersOf(`${folder}/main.js`);
  const { machine } = runPrograms({ machine: file }, { cwd: folder, folders, args, flags, text });
  expect(machine.stdout).toBe(real.stdout);
  expect([machine.code, machine.stderr === '']).toEqual([0, real.stderr === '']);
});

test.each([
  ['--watch main.js', /can't honour --watch: leave it out; node has all its flags when it is traced/],
  ['--inspect=0.0.0.0:9229 main.js', /can't honour --inspect:/],
  ['--nonsense main.js', /can't honour --nonsense:/],
  ['--no-warnings', /needs a file/],
  ['-', /needs a file/],
  ['--require', /--require needs a value/],
])('node %s is refused by name', (line, why) => {
  expect(readNodeCommand(line.split(' '))).toMatch(why);
});
