import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { ResolvedSpec } from '../../core/spec/resolve.ts';
import { codeId } from '../../run/user-files/tested-code.ts';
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

/** Returns the build ID, extended with the `codeId` of these tests. */
export function buildIdWith(tests: readonly ResolvedSpec[]): string {
  const code = codeId(tests);
  return code === '' ? buildId() : `${buildId()}.${code}`;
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
