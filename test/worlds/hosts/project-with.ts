import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../source-files.ts';
import { project } from '../node/project.ts';

/** vitest loads an installed Momus natively, but would spend seconds on transforming a linked one at every start. Its default timeout is too short for a busy machine. */
export const AS_INSTALLED =
  'export default { test: { testTimeout: 600_000, server: { deps: { external: [/\\/dist\\//] } } } };';

/** Writes these files as `project` does, as modules that may import Momus and these packages. */
export function projectWith(packages: readonly string[], files: Readonly<Record<string, string>>): string {
  const config = packages.includes('vitest') ? { 'vitest.config.mjs': AS_INSTALLED } : {};
  const folder = project({ 'package.json': '{ "type": "module" }', ...config, ...files });
  const installed = join(folder, 'node_modules');
  mkdirSync(installed);
  symlinkSync(ROOT, join(installed, 'momus'));
  for (const name of packages) symlinkSync(join(ROOT, 'node_modules', name), join(installed, name));
  return folder;
}
