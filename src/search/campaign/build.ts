import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { isPath } from '../../run/user-files/user-module.ts';
import { VERSION } from '../../version.ts';

const ROOT = fileURLToPath(new URL('../../../', import.meta.url));
const SOURCE_DIRECTORIES = ['src', 'checkers', 'histories', 'nemeses', 'workloads'];

let cachedId: string | undefined;

/**
 * Returns the build ID: Momus's version and a hash of its code, such as `0.1.0+5f3a2b1c`. Processes with the same build ID
 * give the same results for a run. Editing a system or a checker changes the ID, even if the version stays the same.
 */
export function buildId(): string {
  cachedId ??= `${VERSION}+${hashOfCode()}`;
  return cachedId;
}

/** Returns the build ID, extended with a hash of the users' system files so that editing one of them changes it. */
export function buildIdWith(systems: Iterable<string>): string {
  const files = [...new Set(systems)].filter((system) => isPath(system) && existsSync(system)).sort();
  if (files.length === 0) return buildId();
  const hash = createHash('sha256');
  for (const file of files) hash.update(`${file}\n`).update(readFileSync(file));
  return `${buildId()}.${hash.digest('hex').slice(0, 8)}`;
}

function hashOfCode(): string {
  const hash = createHash('sha256');
  for (const directory of SOURCE_DIRECTORIES) {
    const files = readdirSync(ROOT + directory, { recursive: true, encoding: 'utf8' });
    for (const file of files.sort())
      if (file.endsWith('.js'))
        hash
          .update(`${directory}/${file.replaceAll('\\', '/')}\n`)
          .update(readFileSync(`${ROOT}${directory}/${file}`));
  }
  return hash.digest('hex').slice(0, 8);
}
