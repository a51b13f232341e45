import { closeSync, openSync, readdirSync, readlinkSync, readSync } from 'node:fs';
import { outside } from '../../../core/determinism/thread-state.ts';
import type { Disk } from '../../../core/protocols/disk.ts';
import { tryLstat } from '../disk/real-files.ts';
import type { MachineFiles } from '../kernel/files/machine-files.ts';

const views = new WeakMap<MachineFiles, Disk>();

/** Lets protocol modules read the files of traced programs. */
export function diskViewOf(files: MachineFiles): Disk {
  let view = views.get(files);
  if (view === undefined) views.set(files, (view = newView(files)));
  return view;
}

function newView(files: MachineFiles): Disk {
  /** Calls `use` with the real path. Returns undefined if a system call fails. */
  const at = <T>(path: string, use: (real: string) => T): T | undefined =>
    outside(() => {
      try {
        return use(files.real(path));
      } catch (error) {
        if ((error as NodeJS.ErrnoException).syscall === undefined) throw error;
        return undefined;
      }
    });
  return {
    entry: (path) =>
      at(path, (real) => {
        const stats = tryLstat(real);
        if (stats === null) return undefined;
        return {
          type: stats.isDirectory() ? 'directory' : stats.isFile() ? 'file' : 'other',
          size: stats.isFile() ? stats.size : 0,
          target: stats.isSymbolicLink() ? files.virtualLinkTarget(path, readlinkSync(real)) : undefined,
          isChanged: files.times.of(stats.dev, stats.ino) !== undefined,
        };
      }),
    read: (path, offset, length) => at(path, (real) => readAt(real, offset, length)) ?? Buffer.alloc(0),
    list: (path) =>
      at(path, (real) => readdirSync(real).filter((name) => name !== files.hiddenIn(real))) ?? [],
  };
}

function readAt(real: string, offset: number, length: number): Buffer | undefined {
  const stats = tryLstat(real);
  // Opening a named pipe would block.
  if (!stats?.isFile() || stats.size <= offset) return undefined;
  const bytes = Buffer.allocUnsafeSlow(Math.min(length, stats.size - offset));
  const fd = openSync(real, 'r');
  try {
    return bytes.subarray(0, readSync(fd, bytes, 0, bytes.length, offset));
  } finally {
    closeSync(fd);
  }
}
