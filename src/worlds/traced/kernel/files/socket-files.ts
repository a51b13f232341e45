import { unlinkSync } from 'node:fs';
import { outside } from '../../../../core/determinism/thread-state.ts';
import type { SocketFiles } from '../../../sim/sockets/unix-sockets.ts';
import { lookAt } from '../../disk/look-at.ts';
import type { MachineFiles } from './machine-files.ts';

/** The files by which programs of a machine find its Unix sockets. They lie on the real disk, where the handler of bind(2) makes them before the simulated network binds the socket. */
export function socketFiles(files: MachineFiles): SocketFiles {
  const known = new Map<number, object>();
  const find = (path: string) => {
    const about = outside(() => lookAt(files.realTarget(path)));
    if (about === null) return 'ENOENT';
    const file = known.get(about.ino) ?? {};
    known.set(about.ino, file);
    return file;
  };
  return {
    find,
    create: find,
    remove: (path) => outside(() => unlinkSync(files.real(path))),
    allow() {},
  };
}
