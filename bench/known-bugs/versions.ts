import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** A version of a server, from conda-forge or from a release of Debian. */
export interface Version {
  readonly name: string;
  readonly number: string;
  readonly packages: readonly string[];
  /** The release of Debian; absent for conda-forge. */
  readonly suite?: string;
}

const KEYRING = '/usr/share/keyrings/debian-archive-keyring.gpg';

/** Installs a version below `root` unless it is there, and returns its directory: empty if the machine's own package is that version. */
export function install(version: Version, root: string): string {
  const { name, number, packages, suite } = version;
  if (suite !== undefined && isVersion(machineVersion(packages[0]!), number)) return '';
  const directory = join(root, `${name}-${number}`);
  if (existsSync(directory)) return directory;
  mkdirSync(root, { recursive: true });
  if (suite !== undefined) unpack(version, suite, directory, join(root, '.apt', suite));
  else {
    try {
      run('micromamba', ['create', '-y', '-q', '-p', directory, '-c', 'conda-forge', ...packages]);
    } catch (error) {
      rmSync(directory, { recursive: true, force: true });
      throw error;
    }
  }
  return directory;
}

/** Downloads the packages with a private apt state, from the mirror that this machine uses. */
function unpack({ number, packages }: Version, suite: string, directory: string, state: string): void {
  const [mirror] = run('apt-get', ['indextargets', '--format', '$(REPO_URI)', 'Label: Debian']).split('\n');
  if (!mirror) throw new Error('apt knows no mirror of Debian; run apt-get update');
  const [downloads, unpacked] = [join(state, 'downloads'), join(state, 'unpacked')];
  for (const path of [downloads, unpacked]) rmSync(path, { recursive: true, force: true });
  for (const path of ['lists/partial', 'cache', 'empty', 'downloads'])
    mkdirSync(join(state, path), { recursive: true });
  writeFileSync(join(state, 'sources.list'), `deb [signed-by=${KEYRING}] ${mirror} ${suite} main\n`);
  const places = {
    'Etc::sourcelist': 'sources.list',
    'Etc::sourceparts': 'empty',
    'State::lists': 'lists',
    Cache: 'cache',
  };
  const options = Object.entries(places).flatMap(([name, path]) => [
    '-o',
    `Dir::${name}=${join(state, path)}`,
  ]);
  run('apt-get', [...options, '-o', 'Acquire::Languages=none', '-qq', 'update']);
  run('apt-get', [...options, '-qq', 'download', ...packages.map((name) => `${name}/${suite}`)], downloads);
  for (const file of readdirSync(downloads)) {
    const found = run('dpkg-deb', ['--field', file, 'Version'], downloads).trim();
    if (!isVersion(found, number)) throw new Error(`Debian ${suite} now has version ${found}, not ${number}`);
    run('dpkg-deb', ['--extract', file, unpacked], downloads);
  }
  renameSync(unpacked, directory);
}

function machineVersion(name: string): string {
  try {
    const status = run('dpkg-query', ['--status', name]);
    return status.includes('install ok installed') ? (/^Version: (.*)/m.exec(status)?.[1] ?? '') : '';
  } catch {
    return '';
  }
}

/** Whether a Debian version, such as `1:10.11.14-0+deb12u2`, is of this upstream version. */
function isVersion(debian: string, number: string): boolean {
  const upstream = debian.replace(/^\d+:/, '');
  return upstream.startsWith(number) && !/\d/.test(upstream.charAt(number.length));
}

function run(program: string, args: readonly string[], cwd?: string): string {
  return execFileSync(program, args, { cwd, encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] });
}
