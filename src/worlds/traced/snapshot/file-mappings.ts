import { closeSync, openSync, readSync, writeSync } from 'node:fs';
import { type DetailedRegion, regionAt, regionsOf } from '../../../core/runtime/regions.ts';
import { O_RDWR } from '../kernel/files/open-flags.ts';
import type { Injector } from './injector.ts';
import { openIn } from './open-files.ts';
import { type Pages, vmFlagsOf } from './shared-memory.ts';

const PAGE = 4096;
const [MAP_SHARED, MAP_PRIVATE, MAP_FIXED] = [1, 2, 0x10];

/** An entry of /proc/PID/pagemap, and the bits of its last byte (proc_pid_pagemap(5)). */
const ENTRY_BYTES = 8;
const [PRESENT, SWAPPED, OF_FILE] = [0x80, 0x40, 0x20];

/**
 * A mapping of a file that runs can change. Such a change also reaches the template. Truncating the file, as a power loss does with
 * unsynced data, discards even the pages that the template has copied on write, such as a library's relocations. Unlinking the file
 * marks the mapping as deleted for good.
 */
export interface FileMapping {
  readonly region: DetailedRegion;
  /** The pages that the process has copied on write. */
  readonly pages: Pages;
}

/** Saves these file mappings of a stopped process. */
export function saveFileMappings(pid: number, regions: readonly DetailedRegion[]): FileMapping[] {
  return regions.map((region) => {
    const hasOwnPages = /^(Anonymous|Swap): +[1-9]/m.test(region.details);
    return { region, pages: hasOwnPages ? ownPagesOf(pid, region) : [] };
  });
}

/** Restores the mappings in a new copy of the template. The files must have their saved names and content. */
export function restoreFileMappings(process: Injector, mappings: readonly FileMapping[]): void {
  const current = mappings.length === 0 ? [] : regionsOf(process.tid);
  for (const { region, pages } of mappings) {
    if (regionAt(current, region.start)?.name !== region.name) mapAgain(process, region);
    if (pages.length === 0) continue;
    // Unlike process_vm_writev(2), this file also writes to read-only pages.
    withProcFile(process.tid, 'mem', 'r+', (fd) => {
      for (const { offset, bytes } of pages) writeSync(fd, bytes, 0, PAGE, region.start + offset);
    });
  }
}

function ownPagesOf(pid: number, { start, end }: DetailedRegion): Pages {
  const entries = withProcFile(pid, 'pagemap', 'r', (fd) =>
    readAt(fd, (start / PAGE) * ENTRY_BYTES, ((end - start) / PAGE) * ENTRY_BYTES),
  );
  return withProcFile(pid, 'mem', 'r', (fd) => {
    const pages: Pages[number][] = [];
    for (let offset = 0; offset < end - start; offset += PAGE) {
      const state = entries[(offset / PAGE + 1) * ENTRY_BYTES - 1]!;
      if ((state & (PRESENT | SWAPPED)) !== 0 && (state & OF_FILE) === 0)
        pages.push({ offset, bytes: readAt(fd, start + offset, PAGE) });
    }
    return pages;
  });
}

function mapAgain(process: Injector, region: DetailedRegion): void {
  const { start, end, offset, permissions, name } = region;
  const isShared = permissions.endsWith('s');
  const protection = [...'rwx'].reduce((sum, letter, i) => sum | (Number(permissions[i] === letter) << i), 0);
  const fd = openIn(process, name, isShared && vmFlagsOf(region).includes('mw') ? O_RDWR : 0);
  process.call(
    'mmap',
    start,
    end - start,
    protection,
    MAP_FIXED | (isShared ? MAP_SHARED : MAP_PRIVATE),
    fd,
    offset,
  );
  process.call('close', fd);
}

function readAt(fd: number, at: number, length: number): Buffer {
  const bytes = Buffer.alloc(length);
  if (readSync(fd, bytes, 0, length, at) < length) throw new Error('a mapped file cannot be read');
  return bytes;
}

function withProcFile<T>(pid: number, name: string, flags: string, use: (fd: number) => T): T {
  const fd = openSync(`/proc/${pid}/${name}`, flags);
  try {
    return use(fd);
  } finally {
    closeSync(fd);
  }
}
