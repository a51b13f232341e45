// Mutants of real servers, in each of which one kind of sync does nothing. Building them needs a C compiler and x86-64.
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../as-user.ts';
import { removeCalls } from './go-calls.ts';
import type { IsDocumented } from './outcome.ts';
import { ETCD_FIXED, postgres, redis, type Subject, sqlite, using } from './rows.ts';
import { install } from './versions.ts';

export interface Server {
  readonly name: string;
  readonly system: string;
  readonly subject: Subject;
  readonly isDocumented?: IsDocumented;
  /** Changes a copy of the installation. A null target makes the same changes, but omits no sync. */
  mutate(directory: string, target: string | null): void;
}

export interface Mutant {
  readonly number: number;
  readonly server: Server;
  readonly sync: string;
  /** A glob of file paths, or for a Go program `caller>callee`. */
  readonly target: string;
}

const ETCD: Server = {
  name: 'etcd',
  system: 'etcd',
  subject: ETCD_FIXED,
  mutate(directory, target) {
    const [caller, callee] = target?.split('>') ?? [];
    if (caller && callee)
      edit(join(directory, 'usr/bin/etcd'), (binary) => removeCalls(binary, caller, callee));
  },
};
const POSTGRES: Server = {
  name: 'PostgreSQL',
  system: 'postgres',
  subject: using(postgres('17.10'), { replication: 'none' }),
  mutate: preloadInto('postgres'),
};
const REDIS: Server = {
  name: 'Redis',
  system: 'redis-sentinel',
  subject: redis('7.2.11'),
  // A failover may lose writes, and a torn append needs redis-check-aof.
  isDocumented: ({ nodes }, { text }) => (text.startsWith('crashed') ? /incr\.aof/.test(text) : nodes > 1),
  mutate: preloadInto('redis-server'),
};
const SQLITE: Server = {
  name: 'SQLite',
  system: 'sqlite',
  subject: sqlite('3.53.4'),
  // The machine's Python loads the library after libc, so the shim takes the library's name and the library imports other names.
  mutate(directory, target) {
    const [shim, real] = [join(directory, 'lib/libsqlite3.so.0'), join(directory, 'lib/libsqlite3.so.9')];
    writeFileSync(real, readFileSync(shim));
    const renames = {
      'libsqlite3.so.0': 'libsqlite3.so.9',
      fsync: 'msynk',
      fdatasync: 'mdatasynk',
    };
    edit(real, (library) => {
      for (const [name, replacement] of Object.entries(renames)) {
        const at = library.indexOf(`\0${name}\0`);
        if (at >= 0) library.write(replacement, at + 1);
      }
    });
    rmSync(shim);
    compileShim(shim, target, ['-Wl,-soname,libsqlite3.so.0,-rpath,$ORIGIN,--no-as-needed', real]);
  },
};

const DATA: readonly (readonly [server: Server, sync: string, target: string])[] = [
  [ETCD, 'the write-ahead log', 'wal.(*WAL).sync>fileutil.Fdatasync'],
  [ETCD, 'the data pages of the backend', 'bbolt.(*Tx).write>bbolt.fdatasync'],
  [ETCD, 'a received snapshot', 'snap.(*Snapshotter).SaveDBFrom>os.(*File).Sync'],
  [POSTGRES, 'tables and indexes', '*/base/*/[0-9]*'],
  [POSTGRES, 'the commit log', '*/pg_xact/*'],
  [REDIS, 'a rewritten append-only file', '*/temp-rewriteaof-*'],
  [REDIS, 'the manifest', '*.manifest'],
  [SQLITE, 'the database file', '*.db'],
  [SQLITE, 'the write-ahead log', '*.db-wal'],
];

export const MUTANTS: readonly Mutant[] = DATA.map(([server, sync, target], i) => ({
  number: i + 1,
  server,
  sync,
  target,
}));

/** Builds a mutant below `root` unless it is there, and returns its directory. */
export function installMutant(server: Server, target: string | null, root: string): string {
  const { name, number } = server.subject.version;
  const id = target === null ? 'none' : createHash('sha256').update(target).digest('hex').slice(0, 6);
  const directory = join(root, `${name}-${number}-mutant-${id}`);
  if (existsSync(directory)) return directory;
  const original = install(server.subject.version, root);
  if (original === '') throw new Error(`a mutant needs its own copy of ${name} ${number}, not the machine's`);
  const copy = `${directory}.partial`;
  rmSync(copy, { recursive: true, force: true });
  execFileSync('cp', ['--archive', '--link', original, copy]);
  server.mutate(copy, target);
  renameSync(copy, directory);
  return directory;
}

/** Replaces a program with a script that preloads the shim. */
function preloadInto(program: string): Server['mutate'] {
  return (directory, target) => {
    const file = join(directory, 'bin', program);
    compileShim(`${file}.so`, target);
    renameSync(file, `${file}.real`);
    writeFileSync(file, '#!/bin/sh\nLD_PRELOAD="$0.so" exec "$0.real" "$@"\n', { mode: 0o755 });
  };
}

/** Compiles a library whose fsync and fdatasync skip the files that match `glob`. */
function compileShim(output: string, glob: string | null, flags: readonly string[] = []): void {
  const source = join(ROOT, 'bench/known-bugs/skip-sync.c');
  execFileSync('cc', ['-shared', '-fPIC', '-O1', `-DGLOB="${glob ?? ''}"`, '-o', output, source, ...flags]);
}

/** Writes a new file, since the old one may be a hard link to the original. */
function edit(file: string, change: (content: Buffer) => void): void {
  const content = readFileSync(file);
  change(content);
  rmSync(file);
  writeFileSync(file, content, { mode: 0o755 });
}
