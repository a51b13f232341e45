import { readFileSync } from 'node:fs';
import type { ResolvedSpec } from '../../core/spec/resolve.ts';
import { codeId } from '../../run/user-files/tested-code.ts';
import { VERSION } from '../../version.ts';

/** `scripts/list-published.mjs` writes the hash of the published code. */
const HASH_FILE = new URL('../../build-id.txt', import.meta.url);

let cachedId: string | undefined;

/**
 * Returns the build ID: Momus's version and a hash of its code, such as `0.1.0+5f3a2b1c`. Processes with the same build ID
 * give the same results for a run. Editing a system or a checker changes the ID, even if the version stays the same.
 */
export function buildId(): string {
  cachedId ??= `${VERSION}+${readFileSync(HASH_FILE, 'utf8')}`;
  return cachedId;
}

/** Returns the build ID, extended with the `codeId` of these tests. */
export function buildIdWith(tests: readonly ResolvedSpec[]): string {
  const code = codeId(tests);
  return code === '' ? buildId() : `${buildId()}.${code}`;
}
