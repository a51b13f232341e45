import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './source-files.ts';

const { files } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as { files: string[] };

/** The files that package.json publishes, without the build. */
export const PACKAGED_FILES: readonly string[] = files
  .filter((path) => !/^(!|dist\/)/.test(path))
  .flatMap(filesIn);

/** The Markdown files of the package. */
export const PACKAGED_PAGES: readonly string[] = PACKAGED_FILES.filter((path) => path.endsWith('.md'));

function filesIn(path: string): string[] {
  if (!statSync(join(ROOT, path)).isDirectory()) return [path];
  return readdirSync(join(ROOT, path)).flatMap((name) => filesIn(join(path, name)));
}
