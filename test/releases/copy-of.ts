import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { projectWith } from '../worlds/hosts/project-with.ts';

/** Creates a project with the stored files of a release and the current Momus. Returns its directory. */
export function copyOf(release: string): string {
  const directory = projectWith(['pg', 'ioredis'], {});
  cpSync(join(import.meta.dirname, 'stores', release), directory, { recursive: true });
  return directory;
}
