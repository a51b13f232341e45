import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { HostFolder } from '../../../../node/files/host-folder.ts';
import { type Inode, isDirectory, namesIn } from '../../../../node/files/inode.ts';
import { fastLookup, find } from '../../../../node/files/lookup.ts';
import { makeFolder } from '../../../../node/files/place-file.ts';
import { hostFoldersOf } from '../../../../node/files/project-folders.ts';
import type { Host } from '../../../../node/machine/host.ts';
import type { ProgramToRun } from '../../../../node/process/program.ts';
import { cachedDirectory, FALLBACK_CACHE, isWritable } from '../../../../servers/cached-directory.ts';
import { placeProgram, programOf } from './place-program.ts';
import { runAlone } from './run-alone.ts';

const PACKAGE = '@electric-sql/pglite';
const DATA = '/var/lib/postgresql/data';

/** The files of initialized databases, keyed by the real directory in which they are cached. */
const databases = new Map<string, HostFolder>();

/** Installs PostgreSQL on a machine, with a new database, unless it is already there. Reads the real disk. */
export function installPostgres(host: Host, folder: string): ProgramToRun {
  if (fastLookup(host.files.root, programOf('postgres')) === null) {
    placeProgram(host, 'postgres');
    host.files.mount(newDatabase(folder), DATA);
  }
  return programIn(folder);
}

function programIn(folder: string, ...args: string[]): ProgramToRun {
  return { file: programOf('postgres'), args, env: { PGDATA: DATA }, cwd: folder };
}

/**
 * Returns the files of a freshly initialized database. Initializing takes seconds, so it is done deterministically once
 * per version of the package, and cached in `node_modules/.cache` if that is writable.
 */
function newDatabase(folder: string): HostFolder {
  const main = createRequire(join(folder, 'test')).resolve(PACKAGE);
  const packageRoot = main.slice(0, main.lastIndexOf(PACKAGE) + PACKAGE.length);
  const { version } = JSON.parse(readFileSync(join(packageRoot, 'package.json'), 'utf8'));
  const [major] = process.versions.node.split('.');
  const name = `postgres-${version}-node${major}`;
  const projectCache = join(dirname(dirname(packageRoot)), '.cache', 'momus');
  const path = join(
    existsSync(join(projectCache, name)) || isWritable(projectCache) ? projectCache : FALLBACK_CACHE,
    name,
  );
  cachedDirectory(path, (draft) => makeDatabase(folder, draft));
  let database = databases.get(path);
  if (database === undefined) databases.set(path, (database = new HostFolder(path)));
  return database;
}

function makeDatabase(folder: string, into: string): void {
  const { files } = runAlone(hostFoldersOf(join(folder, 'test')), (host) => {
    placeProgram(host, 'postgres');
    makeFolder(host.files, dirname(DATA));
    host.run(programIn(folder, 'init'));
  });
  copyOut(find(files.root, DATA), into);
}

/** Copies a directory of a simulated machine to the real disk. */
function copyOut(directory: Inode, into: string): void {
  mkdirSync(into, { recursive: true });
  for (const [name, inode] of namesIn(directory)) {
    const path = join(into, name);
    if (isDirectory(inode)) copyOut(inode, path);
    else if (inode.data !== null) {
      const bytes = Buffer.alloc(inode.data.size);
      inode.data.read(bytes, 0);
      writeFileSync(path, bytes);
    }
  }
}
