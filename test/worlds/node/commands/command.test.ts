// @module-tag slow
// @module-tag node-internals
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { nodeProgram } from '../../../../src/worlds/hosts/virtual-time/simulated/node-program.ts';
import { type CommandFiles, commandOf } from '../../../../src/worlds/node/commands/command.ts';
import { readScript } from '../../../../src/worlds/node/commands/shell.ts';
import { project } from '../project.ts';

const SCRIPTS = {
  start: 'NODE_ENV=production node --enable-source-maps server.js',
  serve: 'tsx src/server.ts --name "a b"',
  site: 'http-server site',
  both: 'npm run build && node server.js',
  preguarded: 'node check.js',
  guarded: 'node server.js',
  piped: 'node server.js | pino-pretty',
  looped: 'while true; do node server.js; done',
  exported: 'export NODE_ENV=production && node server.js',
};

const TEXTS: Readonly<Record<string, string>> = {
  '/app/package.json': JSON.stringify({ name: 'shop', scripts: SCRIPTS }),
  '/app/server.js': '',
  '/app/node_modules/.bin/http-server': '#!/usr/bin/env node\n',
  '/app/node_modules/.bin/native': '\x7fELF',
};

const FILES: CommandFiles = {
  isFile: (path) => path in TEXTS,
  read: (path) => TEXTS[path],
  realPath: (path) => path,
};

const run = (line: string, env = {}) => {
  const [file = '', ...args] = line.split(' ');
  return commandOf(FILES, file, args, { cwd: '/app/test', env });
};

test.each([
  ['node ../server.js -p 80', '/app/server.js', ['-p', '80']],
  ['npm start', '/app/server.js', []],
  ['npm run serve -- --port 80', '/app/src/server.ts', ['--name', 'a b', '--port', '80']],
  ['yarn serve --port 80', '/app/src/server.ts', ['--name', 'a b', '--port', '80']],
  ['npm run -s serve', '/app/src/server.ts', ['--name', 'a b']],
  ['npm --silent run serve --foreground-scripts', '/app/src/server.ts', ['--name', 'a b']],
  ['npx http-server -p 80', '/app/node_modules/.bin/http-server', ['-p', '80']],
  ['npx --yes http-server', '/app/node_modules/.bin/http-server', []],
  ['npm run site', '/app/node_modules/.bin/http-server', ['site']],
  ['tsx server.ts', '/app/test/server.ts', []],
])('%s runs %s', (line, file, args) => {
  expect(run(line)).toMatchObject({ file, args });
});

test('scripts set variables, for their program alone', () => {
  expect(run('npm start', { A: '1' })).toMatchObject({
    cwd: '/app',
    env: { A: '1', NODE_ENV: 'production', npm_lifecycle_event: 'start', npm_package_name: 'shop' },
    flags: { typed: ['--enable-source-maps'] },
  });
});

test.each(['npm run both', 'npm run guarded'])('%s runs several commands, one after another', (line) => {
  expect(run(line)).toMatchObject({ text: { code: expect.stringContaining('"node","server.js"') } });
});

test.each([
  ...['npm run piped', 'npm run looped', 'npm run exported', 'npm run absent', 'npm install'],
  ...['npx native', 'npx not-installed', 'npx', 'sh script.sh'],
])('%s is refused by name', (line) => {
  expect(run(line)).toEqual({ refused: expect.stringMatching(/\w/) });
});

test('scripts are read as a shell reads them', () => {
  const env = { NONE: '', TWO: 'a  b', ONE: 'c' };
  const words = (text: string) => readScript(text, env)?.map(({ when, words }) => [when, ...words]);
  expect(words(`x $NONE $TWO$ONE "$TWO" '$ONE' "" A=$ONE \\\n last`)).toEqual([
    [';', 'x', 'a', 'bc', 'a  b', '$ONE', '', 'A=c', 'last'],
  ]);
  expect(words('A=1; B=2 x $A$B')).toEqual([
    [';', ':'],
    [';', 'x', '1'],
  ]);
  expect(words('x &&\n y\n\nz || w\n')).toEqual([
    [';', 'x'],
    ['&&', 'y'],
    [';', 'z'],
    ['||', 'w'],
  ]);
});

test.each(['x | y', 'x > y', 'x *.js', 'HOME=/ && x', 'export A=1 && x', 'if x; then y; fi'])(
  '%s takes a real shell',
  (text) => {
    expect(readScript(text, { HOME: '/home' })).toBeNull();
  },
);

test('a program that no machine has is not there', () => {
  expect(run('no-such-program')).toBe('ENOENT');
});

test('a command that is only in a folder of the real PATH is missing where no program is traced, and refused beside traced ones', () => {
  const name = 'a-command-of-my-own';
  const folder = project({ [name]: '' });
  const find = (place: object) => commandOf(FILES, name, [], { cwd: '/app', env: {}, ...place });
  expect(find({})).toBe('ENOENT');
  expect(find({ installedIn: [folder] })).toHaveProperty('refused');
  expect(find({ installedIn: [folder], env: { PATH: '/usr/bin' } })).toBe('ENOENT');
});

test('a program that a test starts by its file gets the flags in NODE_OPTIONS', () => {
  const cwd = project({ 'server.js': '' });
  const env = { NODE_OPTIONS: '--import ./first.mjs' };
  const expected = {
    file: join(cwd, 'server.js'),
    args: ['-p', '80'],
    flags: { values: { '--import': ['./first.mjs'] } },
  };
  expect(nodeProgram({ file: 'server.js', args: ['-p', '80'], env, cwd })).toMatchObject(expected);
  expect(nodeProgram({ file: 'node', args: ['server.js', '-p', '80'], env, cwd })).toMatchObject(expected);
});
