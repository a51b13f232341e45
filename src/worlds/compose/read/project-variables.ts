import { join, resolve } from 'node:path';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { statUserPath } from '../../../core/runtime/stat-user-path.ts';
import { pathForDisplay } from '../../../core/text/place.ts';
import type { LoadContext } from './context.ts';
import type { Lookup } from './interpolate.ts';
import { declaredName } from './load-files.ts';

const PROJECT_NAME = 'COMPOSE_PROJECT_NAME';

/**
 * Returns the files with variables for interpolation: `COMPOSE_ENV_FILES`, or else `.env` unless
 * `COMPOSE_DISABLE_ENV_FILE` is true.
 */
export function envFilesOf(folder: string, shell: Lookup): string[] {
  const listed = (shell('COMPOSE_ENV_FILES') ?? '').split(',').filter(Boolean);
  // Compose resolves these paths against its working directory. Use the project directory instead, so that a test does
  // not depend on where it is started.
  const files = listed.map((file) => resolve(folder, file));
  const missing = files.find((file) => !statUserPath(file)?.isFile());
  if (missing !== undefined)
    throw new UsageError(`COMPOSE_ENV_FILES: ${pathForDisplay(missing)}: no such file`);
  if (files.length > 0) return files;
  return /^(1|t|true)$/i.test(shell('COMPOSE_DISABLE_ENV_FILE') ?? '') ? [] : [join(folder, '.env')];
}

/** Names the project: from `COMPOSE_PROJECT_NAME`, else from `name` in the files, else by default. The files see the result in that variable. */
export function nameProject(
  files: readonly string[],
  context: LoadContext,
  defaultName: string,
): { readonly name: string; readonly lookup: Lookup } {
  const { lookup } = context;
  const declared = declaredName(files, context);
  const name = normalizedName(lookup(PROJECT_NAME) || declared || defaultName).replace(/^[_-]+/, '');
  return { name, lookup: (variable) => (variable === PROJECT_NAME ? name : lookup(variable)) };
}

/** Removes the characters that a project's name cannot have. */
function normalizedName(name: string): string {
  return name.toLowerCase().replace(/[^a-z0-9_-]/g, '');
}
