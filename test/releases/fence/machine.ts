import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readFileSync, realpathSync } from 'node:fs';
import { cpus, release, tmpdir } from 'node:os';
import { isDeepStrictEqual } from 'node:util';
import { findProgram } from '../../../src/worlds/local/programs/search-path.ts';
import type { Scenario } from './scenarios.ts';

type Needs = Pick<Scenario, 'needs' | 'installed'>;
type Machine = Readonly<Record<string, unknown>>;

/** The Debian packages of the programs whose stored runs are known to replay on other CPUs and with other Debian revisions. */
const PACKAGES: Readonly<Record<string, string>> = {
  '/usr/bin/dash': 'dash',
  '/usr/bin/ls': 'coreutils',
  '/usr/bin/sleep': 'coreutils',
  '/usr/bin/perl': 'perl-base',
  '/usr/bin/etcd': 'etcd-server',
  // The target of the link `redis-server`.
  '/usr/bin/redis-check-rdb': 'redis-tools',
  '/usr/lib/postgresql/15/bin/postgres': 'postgresql-15',
};

/** Whether this machine must reproduce the fingerprints that were recorded with the `machine.json` at `file`. */
export function mustReproduce(file: string, needs: Needs): boolean {
  return isEquivalent(JSON.parse(readFileSync(file, 'utf8')), machineFor(needs));
}

/** Compares the versions of the packages if both machines list them, and otherwise the CPU, the kernel and the exact files. */
export function isEquivalent(a: Machine, b: Machine): boolean {
  const programs = a.packages && b.packages ? ['packages'] : ['cpu', 'kernel', 'files'];
  return ['node', 'arch', 'isRoot', 'tmpdir', ...programs].every((key) => isDeepStrictEqual(a[key], b[key]));
}

/** The properties of this machine on which the fingerprints of a scenario may depend. */
export function machineFor({ needs, installed }: Needs): Machine {
  const node = Number.parseInt(process.versions.node, 10);
  if (installed === undefined) return needs === undefined ? { node } : { node, arch: process.arch };
  const files = installed.map((name) => (name.startsWith('/') ? name : findProgram(name)!));
  return {
    node,
    cpu: cpus()[0]?.model,
    kernel: release(),
    isRoot: process.getuid?.() === 0,
    // The length of this path changes the timing of a crash recovery of PostgreSQL.
    tmpdir: tmpdir(),
    files: Object.fromEntries(files.map((file) => [file, hashWithLibraries(file)])),
    packages: packagesOf(files),
  };
}

/** The upstream versions of these programs and of the C library. Undefined unless all come from `PACKAGES`. */
function packagesOf(files: readonly string[]): string[] | undefined {
  const names = files.flatMap((file) => PACKAGES[realpathSync(file)] ?? []);
  if (names.length < files.length) return undefined;
  const format = `\${Package}:\${Architecture} \${source:Upstream-Version}\n`;
  const { status, stdout } = spawnSync('dpkg-query', ['-W', '-f', format, 'libc6', ...names], {
    encoding: 'utf8',
  });
  return status === 0 ? stdout.trim().split('\n').sort() : undefined;
}

/** The paths of the shared libraries that a program links to. */
export function librariesOf(file: string): string[] {
  return spawnSync('ldd', [file], { encoding: 'utf8' }).stdout.match(/\/\S+/g) ?? [];
}

function hashWithLibraries(file: string): string {
  const hash = createHash('sha256');
  for (const path of [file, ...librariesOf(file)]) hash.update(readFileSync(path));
  return hash.digest('hex').slice(0, 16);
}
