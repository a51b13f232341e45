import { createHash } from 'node:crypto';
import { closeSync, openSync, readFileSync, readSync, realpathSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { UsedProgram } from '../../../core/world/used-program.ts';

/** Bytes that are hashed at each end of a file. Of a larger file the middle is left out: a binary has its build ID at the start. */
const HASHED = 2 << 20;

/** Descriptions by path, size and time of the last change, since each run asks again. */
const known = new Map<string, UsedProgram>();

/** Describes programs by their files, without running any. `versions`: the paths, each with the version if the caller knows it. Unreadable files are left out. */
export function describePrograms(versions: ReadonlyMap<string, string | undefined>): UsedProgram[] {
  return [...versions].flatMap(([path, version]) => {
    const program = describe(path);
    return program === null ? [] : [{ ...program, ...(version && { version }) }];
  });
}

function describe(path: string): UsedProgram | null {
  try {
    const about = statSync(path);
    if (!about.isFile()) return null;
    const key = `${path} ${about.size} ${about.ctimeMs}`;
    if (!known.has(key)) {
      const version = versionOfFile(realpathSync(path));
      known.set(key, {
        name: basename(path),
        path,
        ...(version && { version }),
        hash: hashOf(path, about.size),
      });
    }
    return known.get(key)!;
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
  const bytes = Buffer.alloc(Math.min(size, HASHED));
  const file = openSync(path, 'r');
  try {
    for (const start of [0, Math.max(HASHED, size - HASHED)])
      hash.update(bytes.subarray(0, readSync(file, bytes, 0, bytes.length, start)));
  } finally {
    closeSync(file);
  }
  return hash.digest('hex').slice(0, 16);
}
