import { unlinkSync } from 'node:fs';
import { outside } from '../../../../core/determinism/thread-state.ts';
import type { SocketFiles } from '../../../sim/sockets/unix-sockets.ts';
import { tryLstat } from '../../disk/real-files.ts';
import type { MachineFiles } from './machine-files.ts';

/** Gives the simulated network access to the files of Unix sockets. The bind(2) handler has already created the real file when `create` is called. */
export function socketFiles(files: MachineFiles): SocketFiles {
  const identities = new Map<number, object>();
  const find = (path: string) => {
    const stats = outside(() => tryLstat(files.realTarget(path)));
    if (stats === null) return 'ENOENT';
    const file = identities.get(stats.ino) ?? {};
    identities.set(stats.ino, file);
    return file;
  };
  return {
    find,
    create: find,
    remove: (path) => outside(() => unlinkSync(files.real(path))),
    allow() {},
  };
}
