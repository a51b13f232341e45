import { readFileSync } from 'node:fs';

/** A line of /proc/PID/maps (proc(5)). */
export interface Region {
  readonly start: number;
  readonly end: number;
  /** Such as `r-xp`. The last letter is `s` for shared memory. */
  readonly permissions: string;
  /** The offset in the file. */
  readonly offset: number;
  /** Such as `08:01`. */
  readonly device: string;
  /** In decimal, since it may exceed 53 bits. */
  readonly inode: string;
  /** The real path of the file, a label such as `[stack]`, or empty. */
  readonly name: string;
}

/** An entry of /proc/PID/smaps. */
export interface DetailedRegion extends Region {
  /** The entry's text, with lines such as `Swap: 4 kB`. */
  readonly details: string;
}

const LINE = /^(\w+)-(\w+) (\S+) (\w+) (\S+) (\d+) *([^\n]*)/gm;

/** Parses the text of /proc/PID/maps. */
export function regionsIn(text: string): Region[] {
  return Array.from(text.matchAll(LINE), ([, start, end, permissions, offset, device, inode, name]) => ({
    start: Number.parseInt(start!, 16),
    end: Number.parseInt(end!, 16),
    permissions: permissions!,
    offset: Number.parseInt(offset!, 16),
    device: device!,
    inode: inode!,
    name: name!,
  }));
}

/** The memory regions of a thread's process, in ascending order. `tid` is a real ID. Throws if the thread has exited. */
export function regionsOf(tid: number | 'self'): Region[] {
  return regionsIn(readFileSync(`/proc/${tid}/maps`, 'utf8'));
}

/** Like `regionsOf`, but empty if the thread has exited. */
export function regionsIfAlive(tid: number | 'self'): Region[] {
  try {
    return regionsOf(tid);
  } catch {
    return [];
  }
}

/** Like `regionsOf`, with each region's statistics and flags. */
export function detailedRegionsOf(tid: number): DetailedRegion[] {
  const entries = readFileSync(`/proc/${tid}/smaps`, 'utf8').split(/^(?=[0-9a-f]+-[0-9a-f]+ )/m);
  return entries.flatMap((details) =>
    regionsIn(details.slice(0, details.indexOf('\n'))).map((region) => ({ ...region, details })),
  );
}

export function regionAt(regions: readonly Region[], address: number): Region | undefined {
  return regions.find(({ start, end }) => start <= address && address < end);
}
