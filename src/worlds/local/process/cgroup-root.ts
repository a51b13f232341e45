import { readFileSync } from 'node:fs';
import { writable } from '../writable.ts';

/** Returns the cgroup v2 mount point (unified or hybrid layout), or null if there is none that this user can write. */
export function cgroupRoot(): string | null {
  const mount = readFileSync('/proc/self/mounts', 'utf8')
    .split('\n')
    .map((line) => line.split(' '))
    .find(([, , type, options]) => type === 'cgroup2' && options?.split(',').includes('rw'));
  const root = mount?.[1] ?? null;
  return root !== null && writable(root) ? root : null;
}
