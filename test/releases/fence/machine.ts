import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { cpus, release, tmpdir } from 'node:os';
import { findProgram } from '../../../src/worlds/local/programs/search-path.ts';
import type { Scenario } from './scenarios.ts';

/** The properties of this machine on which the fingerprints of a scenario may depend. */
export function machineFor({
  needs,
  installed,
}: Pick<Scenario, 'needs' | 'installed'>): Record<string, unknown> {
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
  };
}

function hashWithLibraries(file: string): string {
  const libraries = spawnSync('ldd', [file], { encoding: 'utf8' }).stdout.match(/\/\S+/g) ?? [];
  const hash = createHash('sha256');
  for (const path of [file, ...libraries]) hash.update(readFileSync(path));
  return hash.digest('hex').slice(0, 16);
}
