import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';

/** Momus's own version. The path is relative to the compiled file, which is one directory deeper than its source. */
export const VERSION: string = createRequire(import.meta.url)('../../package.json').version;

const COMMIT_FILE = new URL('./commit.txt', import.meta.url);

/** The commit from which Momus was built, with `-dirty` if sources had uncommitted changes. Undefined if it was built without Git. */
export const COMMIT: string | undefined = existsSync(COMMIT_FILE)
  ? readFileSync(COMMIT_FILE, 'utf8')
  : undefined;
