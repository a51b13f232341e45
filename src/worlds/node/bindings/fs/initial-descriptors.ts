import { constants } from 'node:fs';
import { Utf8Decoder } from '../../../../../histories/text/utf8.ts';
import type { FileSystem } from '../../files/file-system.ts';
import { CHARACTER_DEVICE, type Device, FIFO, REGULAR } from '../../files/inode.ts';
import { OpenFile } from '../../files/open-file.ts';
import { SocketPairEnd } from '../../machine/socket-pair.ts';
import { isAnyRunning } from '../../process/current-process.ts';
import type { OutputStream, Owner } from '../owner.ts';
import { EmptyPipe } from './thread-pool.ts';

const { O_RDONLY, O_RDWR, O_WRONLY } = constants;

/**
 * Opens a process's initial descriptors: the files and pipes inherited from its parent, or else standard streams
 * connected to its machine's output.
 */
export function initialDescriptors(owner: Owner, disk: FileSystem): Map<number, OpenFile> {
  const { inherited } = owner.program;
  const fileFor = (device: Device, mode: number, flags: number) =>
    new OpenFile(disk, disk.newInode(mode, { device }), flags);
  if (inherited === undefined) {
    const nullDevice: Device = { read: () => 0, write() {} };
    return new Map([
      [0, fileFor(nullDevice, CHARACTER_DEVICE | 0o666, O_RDONLY)],
      [1, fileFor(outputDevice(owner, 'stdout'), REGULAR | 0o644, O_WRONLY)],
      [2, fileFor(outputDevice(owner, 'stderr'), REGULAR | 0o644, O_WRONLY)],
    ]);
  }
  return new Map(
    [...inherited].map(([fd, file]) => [
      fd,
      file instanceof SocketPairEnd ? fileFor(pipeDevice(owner, file), FIFO | 0o600, O_RDWR) : file,
    ]),
  );
}

function outputDevice(owner: Owner, stream: OutputStream): Device {
  const decoder = new TextDecoder();
  const exact = new Utf8Decoder();
  return {
    isOutput: true,
    read: () => 0,
    write: (bytes) => owner.print(stream, decoder.decode(bytes, { stream: true }), exact.write(bytes)),
  };
}

/**
 * Wraps a pipe as a device for the `fs` functions. A read waits for data, blocking either the program or a pool thread.
 * A write always accepts all bytes.
 */
function pipeDevice(owner: Owner, end: SocketPairEnd): Device {
  return {
    read(out) {
      if (!end.isReadable) {
        if (isAnyRunning()) owner.block('a read from a pipe', () => end.isReadable);
        else throw new EmptyPipe(end);
      }
      const received = end.read(out.length);
      if (typeof received === 'string') return 0;
      out.set(received);
      return received.length;
    },
    write: (bytes) => void end.writeAll(bytes),
    close: () => end.close(),
  };
}
