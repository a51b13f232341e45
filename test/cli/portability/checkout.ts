import { execFileSync, spawnSync } from 'node:child_process';
import {
  chmodSync,
  copyFileSync,
  cpSync,
  mkdirSync,
  readdirSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { execa } from 'execa';
import { ROOT } from '../../source-files.ts';

const SOURCES = join(ROOT, 'test/cli/portability/project');
const NOBODY = '65534';

/** The ways in which a colleague's machine can differ. */
export const DIFFERENCES = [
  ...(['project path', 'path of Momus', 'user', 'umask', 'file times'] as const),
  ...(['directory order', 'variables', 'TMPDIR'] as const),
];

export type Difference = (typeof DIFFERENCES)[number];

const asNobody = ['--reuid=65534', '--regid=65534', '--clear-groups', process.execPath];
const canSwitchUser =
  spawnSync('setpriv', [...asNobody, '-e', 'fs.readdirSync(process.argv[1])', ROOT]).status === 0;

/** The differences that this machine can produce. */
export const POSSIBLE = DIFFERENCES.filter((difference) => difference !== 'user' || canSwitchUser);

/** A clone of the project on somebody's machine. */
export interface Checkout {
  readonly directory: string;
  momus(...args: readonly string[]): Promise<{ readonly code: number | undefined; readonly text: string }>;
  /** Unpacks the store of another checkout here, like the artifact of a CI job. */
  unpack(from: Checkout): void;
}

export function compileProbe(file: string): void {
  execFileSync('cc', ['-o', file, join(SOURCES, 'probe.c')]);
}

/**
 * Makes a checkout in the new directory `home`, with the files `added` in its root. Without differences, the paths of all checkouts have the same
 * length.
 */
export function checkoutIn(
  home: string,
  added: readonly string[],
  differences: readonly Difference[],
): Checkout {
  const has = (difference: Difference) => differences.includes(difference);
  const directory = join(home, has('project path') ? 'a much/längerer path/to the-clone' : 'clone');
  const umask = has('umask') ? 0o077 : 0o022;
  const names = readdirSync(SOURCES, { recursive: true, encoding: 'utf8' }).sort();
  const files = names.filter((name) => statSync(join(SOURCES, name)).isFile());
  for (const name of has('directory order') ? files.toReversed() : files) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    copyFileSync(join(SOURCES, name), join(directory, name));
  }
  for (const file of added) copyFileSync(file, join(directory, basename(file)));
  writeFileSync(join(directory, 'package.json'), '{ "type": "module" }');
  mkdirSync(join(directory, 'node_modules'));
  for (const name of [
    '.',
    'data',
    'node_modules',
    'package.json',
    ...files,
    ...added.map((file) => basename(file)),
  ]) {
    const path = join(directory, name);
    chmodSync(path, (statSync(path).mode & 0o100 ? 0o777 : 0o666) & ~umask);
    const time = has('file times') ? 1e9 : 1.7e9;
    utimesSync(path, time, time);
  }
  // Python has run in this clone before.
  if (has('file times'))
    execFileSync('/usr/bin/python3', ['-m', 'compileall', '-q', 'library.py'], { cwd: directory });
  const momus = has('path of Momus') ? copyOfMomus(join(home, 'elsewhere/momus')) : ROOT;
  symlinkSync(momus, join(directory, 'node_modules/momus'));

  const tools = join(home, has('variables') ? 'other/tools/bin' : 'tools/bin');
  const temporary = join(home, has('TMPDIR') ? 'a-directory-for-temporary-files' : 'tmp');
  for (const path of [tools, temporary]) mkdirSync(path, { recursive: true });
  writeFileSync(join(tools, 'helper'), '#!/bin/sh\necho "$0"\n', { mode: 0o755 });
  const env = {
    ...{ NO_COLOR: '1', HOME: home, TMPDIR: temporary, PATH: `${tools}:/usr/bin:/bin` },
    ...(has('variables') && {
      PATH: `/opt/none:${tools}:/bin:/usr/bin`,
      LANG: 'de_DE.UTF-8',
      TZ: 'Asia/Tokyo',
      X: 'y',
    }),
  };
  const user = has('user') ? ['setpriv', `--reuid=${NOBODY}`, `--regid=${NOBODY}`, '--clear-groups'] : [];
  const shell = ['sh', '-c', `umask ${umask.toString(8)} && exec "$@"`, 'sh'];
  return {
    directory,
    async momus(...args) {
      if (has('user')) execFileSync('chown', ['-hR', `${NOBODY}:${NOBODY}`, home]);
      const [program, ...rest] = [...user, ...shell, process.execPath, join(momus, 'bin/momus.mjs'), ...args];
      const options = { cwd: directory, env, extendEnv: false, reject: false, all: true } as const;
      const { exitCode, all } = await execa(program!, rest, options);
      return { code: exitCode, text: all.replace(/\s*\n\s*/g, ' ') };
    },
    unpack(from) {
      const input = execFileSync('tar', ['-c', '.momus'], { cwd: from.directory, maxBuffer: 1 << 28 });
      execFileSync('tar', ['-x'], { cwd: directory, input });
    },
  };
}

function copyOfMomus(to: string): string {
  mkdirSync(to, { recursive: true });
  // Other tests may be writing a code cache, whose temporary file would vanish during the copy.
  const filter = (path: string) => !path.endsWith('.cache');
  for (const name of ['bin', 'dist', 'package.json'])
    cpSync(join(ROOT, name), join(to, name), { recursive: true, filter });
  symlinkSync(join(ROOT, 'node_modules'), join(to, 'node_modules'));
  return to;
}
