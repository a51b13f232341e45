import { constants } from 'node:fs';
import type { FileSystem } from '../../files/file-system.ts';
import { CHARACTER_DEVICE, type Device, FIFO, REGULAR } from '../../files/inode.ts';
import { OpenFile } from '../../files/open-file.ts';
import { SocketPairEnd } from '../../machine/socket-pair.ts';
import { isAnyRunning } from '../../process/current-process.ts';
import type { OutputStream, Owner } from '../owner.ts';
import { EmptyPipe } from './thread-pool.ts';

const { O_RDONLY, O_RDWR, O_WRONLY } = constants;

/** Opens what a process has from its beginning: the files and pipes of the process that has started it, or else the outputs of its machine. */
export function firstFiles(owner: Owner, disk: FileSystem): Map<number, OpenFile> {
  const { inherited } = owner.program;
  const fileFor = (device: Device, mode: number, flags: number) =>
    new OpenFile(disk, disk.newInode(mode, { device }), flags);
  if (inherited === undefined) {
    const nothing: Device = { read: () => 0, write() {} };
    return new Map([
      [0, fileFor(nothing, CHARACTER_DEVICE | 0o666, O_RDONLY)],
      [1, fileFor(output(owner, 'stdout'), REGULAR | 0o644, O_WRONLY)],
      [2, fileFor(output(owner, 'stderr'), REGULAR | 0o644, O_WRONLY)],
    ]);
  }
  return new Map(
    [...inherited].map(([fd, one]) => [
      fd,
      one instanceof SocketPairEnd ? fileFor(pipe(owner, one), FIFO | 0o600, O_RDWR) : one,
    ]),
  );
}

function output(owner: Owner, stream: OutputStream): Device {
  const decoder = new TextDecoder();
  return {
    isOutput: true,
    read: () => 0,
    write: (bytes) => owner.print(stream, decoder.decode(bytes, { stream: true })),
  };
}

/** Makes a pipe usable by functions for files: a read waits for data, in the program or on a thread of the pool, and a write takes all of them. */
function pipe(owner: Owner, end: SocketPairEnd): Device {
  return {
    read(out) {
      if (!end.isReadable) {
        if (isAnyRunning()) owner.block('a read from a pipe', () => end.isReadable);
        else throw new EmptyPipe(end);
      }
      const got = end.read(out.length);
      if (typeof got === 'string') return 0;
      out.set(got);
      return got.length;
    },
    write: (bytes) => void end.writeAll(bytes),
    close: () => end.close(),
  };
}
