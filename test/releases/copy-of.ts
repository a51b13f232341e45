import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { projectWith } from '../worlds/hosts/project-with.ts';

export const STORES = join(import.meta.dirname, 'stores');

/** The releases whose stores are kept, oldest first. */
export const RELEASES = readdirSync(STORES).sort((a, b) => a.localeCompare(b, 'en', { numeric: true }));

export const LAST_RELEASE = RELEASES.at(-1)!;

/** Creates a project with the stored files of a release and the current Momus. Returns its directory. */
export function copyOf(release: string): string {
  const directory = projectWith(['pg', 'ioredis'], {});
  cpSync(join(STORES, release), directory, { recursive: true });
  return directory;
}

/** Like `copyOf`, but the server of `shards.mjs` syncs its writes, which fixes the regression in `measured`. */
export function fixedCopyOf(release: string): string {
  const directory = copyOf(release);
  const server = join(directory, 'shards-server.mjs');
  writeFileSync(server, readFileSync(server, 'utf8').replace("bug !== 'no-sync'", 'true'));
  return directory;
}
