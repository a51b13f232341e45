import { readFileSync, realpathSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileHash } from '../../../core/runtime/file-hash.ts';
import type { UsedProgram } from '../../../core/world/used-program.ts';

/** Caches descriptions by path, size and ctime, because every run needs them. */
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
    const hash = fileHash(path);
    if (hash === undefined) return null;
    const key = `${path} ${stats.size} ${stats.ctimeMs}`;
    if (!cache.has(key)) {
      const version = versionOfFile(realpathSync(path));
      cache.set(key, {
        name: basename(path),
        path,
        ...(version && { version }),
        hash,
      });
    }
    return cache.get(key)!;
  } catch {
    return null;
  }
}

/**
 * Returns the version of Node.js if the file is the running `node` binary, or else the version of the npm package that
 * contains it.
 */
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
