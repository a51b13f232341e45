import { readFileSync } from 'node:fs';

/** A line of /proc/PID/maps. */
export interface Region {
  readonly start: number;
  readonly end: number;
  /** Such as `r-xp`. */
  readonly permissions: string;
  /** The offset in the file. */
  readonly offset: number;
  /** The real path of the file, a label such as `[stack]`, or empty. */
  readonly name: string;
}

/** The memory regions of a thread's process, in ascending order. `tid` is the real ID of a live thread. */
export function regionsOf(tid: number): Region[] {
  const lines = readFileSync(`/proc/${tid}/maps`, 'utf8').matchAll(
    /^(\w+)-(\w+) (\S+) (\w+) \S+ \d+ *(.*)$/gm,
  );
  return [...lines].map(([, start, end, permissions, offset, name]) => ({
    start: Number.parseInt(start!, 16),
    end: Number.parseInt(end!, 16),
    permissions: permissions!,
    offset: Number.parseInt(offset!, 16),
    name: name!,
  }));
}
