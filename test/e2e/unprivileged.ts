import { chownSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Project } from './project.ts';

const NOBODY = 65534;

/** A home directory in the project, and the command that runs `momus` there without root. */
export function unprivileged(project: Project): {
  readonly home: Project;
  readonly momus: readonly string[];
} {
  const directory = join(project.directory, 'home');
  mkdirSync(directory);
  const home = project.subdirectory('home').with({ HOME: directory, NODE_EXTRA_CA_CERTS: '' });
  const momus = ['node', join(project.directory, 'node_modules/momus/dist/src/cli/main.js')];
  if (process.getuid?.() !== 0) return { home, momus };
  chownSync(directory, NOBODY, NOBODY);
  return { home, momus: ['setpriv', `--reuid=${NOBODY}`, `--regid=${NOBODY}`, '--clear-groups', ...momus] };
}
