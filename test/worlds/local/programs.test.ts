// @module-tag slow
// @module-tag serial
import { chmodSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { requirePrograms } from '../../../src/worlds/local/programs/missing.ts';
import { requireReadablePrograms } from '../../../src/worlds/local/programs/readable.ts';
import { commandsWith, locateBinary } from '../../../src/worlds/local/programs/required.ts';
import { findProgram } from '../../../src/worlds/local/programs/search-path.ts';
import { SYSTEM_FOLDERS } from '../../../src/worlds/servers/program-folders.ts';

/** Names that no machine has. */
const STORED = { binary: 'momus-stored', beside: ['momus-ctl'], package: 'stored' };

const SYSTEM = SYSTEM_FOLDERS.join(':');

let root = '';

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'momus-programs-'));
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(root, { recursive: true });
});

/** Makes programs, by their paths from the root. */
function have(...paths: string[]): void {
  for (const path of paths) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), '#!/bin/sh\n', { mode: 0o755 });
  }
}

/** As in a shell with these folders on its PATH, before the machine's own. */
function onPath(...folders: string[]): void {
  vi.stubEnv('PATH', [...folders.map((folder) => join(root, folder)), SYSTEM].join(':'));
}

test('a server is the first on the PATH of the user', () => {
  have('new/momus-stored', 'new/momus-ctl', 'old/momus-stored', 'old/momus-ctl');
  onPath('old', 'new');
  expect(locateBinary(STORED)).toBe(join(root, 'old/momus-stored'));
  onPath('new', 'old');
  expect(locateBinary(STORED)).toBe(join(root, 'new/momus-stored'));
  onPath();
  expect(locateBinary(STORED)).toBeNull();
});

test('what comes with a server is never taken from another version', () => {
  have('tools/momus-ctl', 'new/momus-stored', 'new/momus-ctl');
  onPath('tools', 'new');
  const find = commandsWith([STORED]);
  expect(find('momus-ctl').file).toBe(join(root, 'new/momus-ctl'));
  // What a script calls by its name.
  expect(find('sh').PATH).toBe(`${join(root, 'new')}:${SYSTEM}`);
  rmSync(join(root, 'new/momus-ctl'));
  expect(locateBinary(STORED)).toBeNull();
  expect(() => requirePrograms([STORED])).toThrow(
    `${join(root, 'new/momus-stored')} is the momus-stored on your PATH, but its installation is incomplete (momus-ctl)`,
  );
});

test('a link on the PATH leads to all that comes with a server', () => {
  have('store/bin/momus-stored', 'store/bin/momus-ctl');
  mkdirSync(join(root, 'bin'));
  symlinkSync(join(root, 'store/bin/momus-stored'), join(root, 'bin/momus-stored'));
  onPath('bin');
  expect(commandsWith([STORED])('momus-ctl').file).toBe(join(root, 'store/bin/momus-ctl'));
});

test('servers do not see what else the user has on the PATH', () => {
  have('mine/momus-tool', 'mine/sh');
  onPath('mine');
  const find = commandsWith([]);
  expect(find('cat').PATH).toBe(SYSTEM);
  // A program finds what lies beside itself, as `npx` does with `node`.
  expect(find('momus-tool')).toEqual({
    file: join(root, 'mine/momus-tool'),
    PATH: `${join(root, 'mine')}:${SYSTEM}`,
  });
  expect(find('/bin/sh').PATH).toBe(SYSTEM);
});

test('a missing server is refused with what brings it', () => {
  onPath();
  expect(() => requirePrograms([STORED])).toThrow(
    'momus-stored is neither on your PATH nor in the system directories: install it (on Debian apt-get install stored), or add the directory that contains it to the PATH',
  );
  expect(() => requirePrograms([{ binary: 'sh', package: 'dash' }])).not.toThrow();
});

test('a program from elsewhere has brought the libraries that Debian has in other packages', () => {
  const library = { binary: '/usr/lib/momus-none', neededBy: 'momus-stored', package: 'stored-library' };
  onPath('mine');
  expect(locateBinary(library)).toBeNull();
  have('mine/momus-stored');
  expect(locateBinary(library)).toBe(join(root, 'mine/momus-stored'));
});

test('a program has one path, in whatever order the PATH names its folders', () => {
  onPath();
  const usual = commandsWith([{ binary: 'sh', package: 'dash' }])('sh');
  mkdirSync(join(root, 'links'));
  symlinkSync('/bin/sh', join(root, 'links/sh'));
  for (const path of ['/bin:/usr/bin', '/usr/bin:/bin', join(root, 'links')]) {
    vi.stubEnv('PATH', path);
    expect(commandsWith([{ binary: 'sh', package: 'dash' }])('sh')).toEqual(usual);
  }
});

test('a folder of this name is no program', () => {
  mkdirSync(join(root, 'bin/momus-stored'), { recursive: true });
  onPath('bin');
  expect(findProgram('momus-stored')).toBeNull();
});

test.skipIf(process.getuid?.() !== 0)(
  'a server that its own user can not read is refused, with the folder that is closed',
  () => {
    have('home/bin/momus-stored', 'home/bin/momus-ctl');
    onPath('home/bin');
    chmodSync(root, 0o755);
    expect(() => requireReadablePrograms([STORED], 'nobody')).not.toThrow();
    chmodSync(join(root, 'home'), 0o700);
    expect(() => requireReadablePrograms([STORED])).not.toThrow();
    expect(() => requireReadablePrograms([STORED], 'nobody')).toThrow(
      `can't be read by the user nobody, who runs the servers: chmod o+x ${join(root, 'home')} gives other users access`,
    );
  },
);
