// Each build of a program is analysed once. The result is kept in the user's cache, and in the directory of the measurement.
import { createHash } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { gunzipSync, gzipSync } from 'node:zlib';
import { tableFile } from '../../../core/code-coverage/hit-log.ts';
import type { ProgramTable } from '../../../core/code-coverage/program-table.ts';
import { EVENTS, THREAD } from '../../../core/determinism/thread-state.ts';
import { userCache } from '../../../core/runtime/cache-directory.ts';
import { withElfTables } from '../disk/elf.ts';
import { unlessDamaged } from '../symbols/code-file.ts';
import { analyse, TooLargeError } from './analyse.ts';
import type { Probes } from './probes.ts';

/** The most recently used analyses stay in the cache. */
const MAX_CACHED = 32;

const CHUNK_BYTES = 1 << 22;
const SHT_NOBITS = 8;

/** How often a process looks whether another has finished the analysis, in ms. */
const POLL_INTERVAL = 20;

export interface AnalysedProgram {
  /** Identifies the build, and is the same on every machine. */
  readonly key: string;
  readonly unit: ProgramTable['unit'];
  readonly probes: Probes;
}

type Obstacle = 'no symbols' | 'unreadable' | 'too large';

/** `table` is gzipped JSON, which the tracer only passes on. */
type Stored = (Omit<AnalysedProgram, 'key'> & { readonly table: Uint8Array }) | Obstacle;

/** Analyses a program unless that has been done, and leaves its table in the directory of the measurement. */
export function analysedProgram(
  path: string,
  debugFile: string | null,
  directory: string,
): AnalysedProgram | Obstacle {
  const key = hashOfSections(new Set([path, debugFile ?? path]));
  // Another installation of Momus may analyse differently.
  const cached = join(userCache('coverage'), `${key}-${Math.round(statSync(import.meta.filename).ctimeMs)}`);
  const shared = join(directory, key);
  const stored =
    read(cached) ??
    exclusively(`${shared}.lock`, () => {
      const result = read(shared) ?? perform(path, debugFile);
      const bytes = gzipSync(serialize(result), { level: 1 });
      publish(shared, bytes);
      // A failure may be temporary.
      if (typeof result !== 'string') unlessDamaged(undefined, () => storeInCache(cached, bytes));
      return result;
    });
  if (typeof stored === 'string') return stored;
  if (!existsSync(tableFile(directory, key))) publish(tableFile(directory, key), stored.table);
  return { key, unit: stored.unit, probes: stored.probes };
}

function perform(path: string, debugFile: string | null): Stored {
  try {
    const analysis = analyse(path, debugFile);
    if (analysis === null) return 'no symbols';
    const { table, probes } = analysis;
    return { unit: table.unit, probes, table: gzipSync(JSON.stringify(table), { level: 1 }) };
  } catch (error) {
    // Coverage is on by default, so no program that the analysis cannot handle may fail a campaign.
    return error instanceof TooLargeError ? 'too large' : 'unreadable';
  }
}

/** Ignores the rest of the files, because an image's executable is a copy with another interpreter. */
function hashOfSections(paths: Iterable<string>): string {
  const hash = createHash('sha1');
  for (const path of paths)
    withElfTables(path, ({ sections, read }) => {
      for (const { at, length } of sections.filter(({ type }) => type !== SHT_NOBITS)) {
        hash.update(`${at} ${length}`);
        const end = Math.min(at + length, statSync(path).size);
        for (let next = at; next < end; next += CHUNK_BYTES)
          hash.update(read({ at: next, length: Math.min(CHUNK_BYTES, end - next) }));
      }
    });
  return hash.digest('hex').slice(0, 20);
}

/** Returns undefined for a missing file, and for a damaged file, which gzip's checksum reveals. */
function read(file: string): Stored | undefined {
  return unlessDamaged(undefined, () => {
    const stored: Stored = deserialize(gunzipSync(readFileSync(file)));
    unlessDamaged(undefined, () => utimesSync(file, new Date(), new Date()));
    return stored;
  });
}

function publish(file: string, bytes: Uint8Array): void {
  const temporary = `${file}.${process.pid}`;
  writeFileSync(temporary, bytes);
  renameSync(temporary, file);
}

function storeInCache(file: string, bytes: Uint8Array): void {
  const cache = userCache('coverage');
  mkdirSync(cache, { recursive: true });
  publish(file, bytes);
  const files = readdirSync(cache).map((name) => ({ name, used: statSync(join(cache, name)).mtimeMs }));
  for (const { name } of files.sort((a, b) => b.used - a.used).slice(MAX_CACHED))
    rmSync(join(cache, name), { force: true });
}

/** Keeps the workers of a campaign from all spending the time and the memory. A lock ends with the process that took it. */
function exclusively<T>(lock: string, action: () => T): T {
  const tryLock = () =>
    unlessDamaged(false, () => writeFileSync(lock, `${process.pid}`, { flag: 'wx' }) ?? true);
  const isHeld = () => unlessDamaged(false, () => existsSync(`/proc/${readFileSync(lock, 'latin1')}`));
  while (!tryLock() && isHeld()) {
    THREAD.signs[EVENTS]!++;
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, POLL_INTERVAL);
  }
  try {
    return action();
  } finally {
    rmSync(lock, { force: true });
  }
}
