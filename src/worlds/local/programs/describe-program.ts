import { createHash } from 'node:crypto';
import { closeSync, openSync, readFileSync, readSync, realpathSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { UsedProgram } from '../../../core/world/used-program.ts';

/**
 * Bytes hashed at each end of a file. Skipping the middle of a large file is safe, since a binary's build ID is at the
 * start.
 */
const HASHED_BYTES = 2 << 20;

/** Cache of descriptions, keyed by path, size and ctime. Every run asks for them. */
const cache = new Map<string, UsedProgram>();

/**
 * Describes programs from their files, without running them. `versions` maps each path to its version, if known.
 * Unreadable files are omitted.
 */
export function describePrograms(versions: ReadonlyMap<string, string | undefined>): UsedProgram[] {
  return [...versions].flatMap(([path, version]) => {
    const program = describe(path);
    return program === null ? [] : [{ ...program, ...(version && { version }) }];
  });
}

function describe(path: string): UsedProgram | null {
  try {
    const stats = statSync(path);
    if (!stats.isFile()) return null;
    const key = `${path} ${stats.size} ${stats.ctimeMs}`;
    if (!cache.has(key)) {
      const version = versionOfFile(realpathSync(path));
      cache.set(key, {
        name: basename(path),
        path,
        ...(version && { version }),
        hash: hashOf(path, stats.size),
      });
    }
    return cache.get(key)!;
  } catch {
    return null;
  }
}

/** The version of this Node, or of the npm package to which a file belongs. */
function versionOfFile(real: string): string | undefined {
  if (real === process.execPath) return process.versions.node;
  const [folder] = /^.*\/node_modules\/(?:@[^/]+\/)?[^/.][^/]*(?=\/)/.exec(real) ?? [];
  if (folder === undefined) return undefined;
  try {
    const { version } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
    return typeof version === 'string' ? version : undefined;
  } catch {
    return undefined;
  }
}

function hashOf(path: string, size: number): string {
  const hash = createHash('sha256');
  const bytes = Buffer.alloc(Math.min(size, HASHED_BYTES));
  const file = openSync(path, 'r');
  try {
    for (const start of [0, Math.max(HASHED_BYTES, size - HASHED_BYTES)])
      hash.update(bytes.subarray(0, readSync(file, bytes, 0, bytes.length, start)));
  } finally {
    closeSync(file);
  }
  return hash.digest('hex').slice(0, 16);
}
