import { regionsIfAlive } from '../../../core/runtime/regions.ts';

/** A shared mapping of a file, from /proc/PID/maps. */
export interface SharedMapping {
  readonly start: number;
  readonly end: number;
  /** The offset in the file at `start`. */
  readonly offset: number;
  readonly inode: number;
  readonly path: string;
}

/** The shared file mappings of a thread. Empty if it has exited. */
export function sharedMappings(tid: number): SharedMapping[] {
  return regionsIfAlive(tid)
    .filter(({ permissions, name }) => permissions.endsWith('s') && name.startsWith('/'))
    .map(({ start, end, offset, inode, name }) => ({ start, end, offset, inode: Number(inode), path: name }));
}
