import type { Command } from 'commander';
import { expect, test } from 'vitest';
import type { Computer } from '../../../src/cli/container/computer.ts';
import { passedVariables } from '../../../src/cli/container/environment.ts';
import { bindFlags } from '../../../src/cli/container/mounts.ts';
import { containerPath, withDriveLetters } from '../../../src/cli/container/paths.ts';
import { adviceFor } from '../../../src/cli/container/runner.ts';
import { innerArgs, pathsIn, sharedFor } from '../../../src/cli/in-container/command-line.ts';
import { needsOf } from '../../../src/cli/in-container/needs.ts';
import { programFor } from '../../../src/cli/program.ts';
import type { Terminal } from '../../../src/cli/terminal/terminal.ts';
import { quotedForWindows } from '../../../src/core/spec/quoted.ts';
import { temporaryFolder } from '../../histories/temporary.ts';
import { withFiles } from './stand-in-engine.ts';

const temporary = temporaryFolder();

const user = { uid: 501, gid: 20 };
const MAC: Computer = {
  platform: 'darwin',
  user,
  cwd: '/Users/ann/shop',
  home: '/Users/ann',
  env: { PATH: '/usr/bin:/opt/homebrew/bin' },
};
const WINDOWS: Computer = {
  platform: 'win32',
  user,
  cwd: 'C:\\Users\\Ann Lee\\shop',
  home: 'C:\\Users\\Ann Lee',
  env: { PATH: 'C:\\Windows;C:\\Podman' },
};

/** A command whose line is parsed, and which has not run. */
async function parsed(...argv: string[]): Promise<Command> {
  const program = await programFor(argv, { width: 100 } as Terminal, () => {});
  const command = program.commands[0]!.action(() => {});
  await program.parseAsync(argv, { from: 'user' });
  return command;
}

test('paths of Windows lie under their drives in the container, and come back in its output', () => {
  const there = containerPath('C:\\Users\\Ann Lee\\shop', 'win32');
  expect(there).toBe('/momus/drives/c/Users/Ann Lee/shop');
  expect(containerPath('\\\\?\\D:\\shop', 'win32')).toBe('/momus/drives/d/shop');
  expect(withDriveLetters(`in ${there}/a.mjs:3 and file://${there}/b.mjs`)).toBe(
    'in C:/Users/Ann Lee/shop/a.mjs:3 and file:///C:/Users/Ann Lee/shop/b.mjs',
  );
  expect(() => containerPath('\\\\wsl$\\Ubuntu\\home', 'win32')).toThrow('run Momus there');
  expect(containerPath('/Users/ann/a\\b', 'darwin')).toBe('/Users/ann/a\\b');
});

test('only the paths of a command line are rewritten', async () => {
  const argv = [
    'test',
    'tests\\a.test.mjs',
    '--in-container',
    '--store=D:\\runs',
    '-t',
    'a\\b',
    '--checker',
    '.\\mine.mjs',
  ];
  expect(innerArgs(argv, pathsIn(await parsed(...argv)), [], 'win32')).toEqual([
    ...['test', 'tests/a.test.mjs', '--store=/momus/drives/d/runs', '-t', 'a\\b', '--checker', './mine.mjs'],
  ]);
  const at = ['at', 'run-1', '1s', '--', 'echo', '--in-container', 'C:\\x'];
  expect(innerArgs(at, pathsIn(await parsed(...at)), ['--more'], 'win32')).toEqual([
    ...at.slice(0, 3),
    '--more',
    ...at.slice(3),
  ]);
});

test('what a command reads and writes outside its project is mounted, each folder once', async () => {
  const command = await parsed('regress', '..\\saved, old', '--junit', 'D:\\out\\new\\momus.xml');
  const there = [WINDOWS.cwd, 'C:\\Users\\Ann Lee\\saved, old', 'D:\\out'];
  const shared = sharedFor(pathsIn(command), WINDOWS, (path) => there.includes(path));
  const within = { path: 'c:\\users\\ann lee\\SHOP\\node_modules', isWritable: false };
  expect(bindFlags([within, ...shared], 'win32').filter((flag) => flag !== '--mount')).toEqual([
    'type=bind,source=D:\\out,target=/momus/drives/d/out',
    'type=bind,source=C:\\Users\\Ann Lee\\shop,target=/momus/drives/c/Users/Ann Lee/shop',
    'type=bind,"source=C:\\Users\\Ann Lee\\saved, old","target=/momus/drives/c/Users/Ann Lee/saved, old"',
  ]);
});

test.each(['/', '/usr', '/usr/local/bin', '/etc'])(
  '%s of the computer never hides that of the image',
  (path) => {
    expect(() => bindFlags([{ path, isWritable: true }], 'darwin')).toThrow('to another directory');
  },
);

test.each<[Computer, string[], string]>([
  [MAC, [], 'brew install colima docker'],
  [MAC, ['/opt/homebrew/bin/colima'], 'start the engine: colima start'],
  [MAC, ['/Applications/Docker.app', '/usr/bin/orb'], 'open Docker Desktop, or orb start'],
  [WINDOWS, [], 'run Momus in WSL 2'],
  [WINDOWS, ['C:\\Podman\\podman.exe'], 'podman machine start'],
])('advice %# fits what is installed', (computer, installed, words) => {
  expect(adviceFor(computer, (path) => installed.includes(path))).toContain(words);
});

test("the user's variables go into the container, and those of the computer don't", () => {
  const names = [
    'Path',
    'TMPDIR',
    'DYLD_LIBRARY_PATH',
    'ProgramFiles(x86)',
    'NODE_OPTIONS',
    'DOCKER_HOST',
    'NODE_ENV',
    'COMMIT',
    'CI',
  ];
  const env = Object.fromEntries(names.map((name) => [name, 'x']));
  expect(passedVariables({ ...MAC, env })).toEqual(['NODE_ENV', 'COMMIT', 'CI']);
});

test('on Windows function tests need the container and are not loaded; algorithms need none', async () => {
  const file = temporary('a.test.mjs');
  withFiles(temporary(''), {
    'a.test.mjs':
      "import { test } from 'momus/test';\nthrow new Error('loaded');\ntest('a', ({ host }) => host('db').start('postgres'));",
    'a.yaml': { system: file, seed: 1, world: 'linux' },
    'nightly.yaml': { systems: [file], seeds: '1..2' },
  });
  const needs = async (...argv: string[]) => needsOf(await parsed(...argv), 'win32');
  expect(await needs('test', file)).toMatchObject({
    simulatesNode: true,
    traces: true,
    packages: ['postgresql'],
  });
  expect(await needs('test', file, '--world', 'sim')).toMatchObject({
    simulatesNode: true,
    traces: false,
    reasons: [],
  });
  expect(await needs('replay', temporary('a.yaml'))).toMatchObject({
    runsLinuxWorld: true,
    packages: ['postgresql'],
  });
  expect(await needs('campaign', temporary('nightly.yaml'))).toMatchObject({
    simulatesNode: true,
    reasons: ['postgres'],
  });
  expect(await needs('test', 'raft')).toMatchObject({ simulatesNode: false, reasons: [] });
});

test('commands to paste are quoted as the shells of Windows read them', () => {
  expect(['.\\a.test.mjs', 'kill,pause', 'a "b"'].map(quotedForWindows)).toEqual([
    '.\\a.test.mjs',
    '"kill,pause"',
    '"a ""b"""',
  ]);
});
