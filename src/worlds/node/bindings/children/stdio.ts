import { constants } from 'node:fs';
import { type OpenFile, open } from '../../files/open-file.ts';
import { SocketPairEnd } from '../../machine/socket-pair.ts';
import type { Untyped } from '../../realm/internals.ts';
import { filesOf } from '../fs/process-files.ts';
import type { Owner } from '../owner.ts';
import { unsupportedFeatureError } from '../unsupported.ts';

/** One entry of the `stdio` option, as Node's library passes it to the binding. */
export interface Stdio {
  readonly type: 'pipe' | 'overlapped' | 'ignore' | 'inherit' | 'fd' | 'wrap';
  /** The parent's `Pipe`, or a stream handle to pass to the child. */
  readonly handle?: Untyped;
  readonly fd?: number;
  /** Input data, for `spawnSync`. */
  readonly input?: ArrayBufferView;
}

/** Opens the descriptors of a new process. `connect` receives the parent's end of each pipe. */
export function openStdio(
  owner: Owner,
  entries: readonly Stdio[],
  connect: (end: SocketPairEnd, stdio: Stdio, fd: number) => void,
): Map<number, OpenFile | SocketPairEnd> {
  const files = filesOf(owner);
  const opened = new Map<number, OpenFile | SocketPairEnd>();
  entries.forEach((stdio, fd) => {
    const { type, handle, fd: parentFd = fd } = stdio;
    if (type === 'pipe' || type === 'overlapped') {
      const [parentEnd, childEnd] = SocketPairEnd.pair(owner.kernel);
      connect(parentEnd, stdio, fd);
      opened.set(fd, childEnd);
    } else if (type === 'ignore') {
      opened.set(fd, open(files.disk, '/dev/null', constants.O_RDWR, 0));
    } else if (type === 'wrap') {
      const end: SocketPairEnd | null = handle.end ?? null;
      if (end === null)
        throw unsupportedFeatureError(owner, 'a socket as the standard input or output of another process');
      opened.set(fd, end.share());
    } else opened.set(fd, (files.pipeAt(parentFd) ?? files.file(parentFd)).share());
  });
  return opened;
}

/** Writes output that the runtime produces for a process, such as its fatal error, to one of its descriptors. */
export function printTo(file: OpenFile | SocketPairEnd | undefined, text: string): void {
  const bytes = Buffer.from(text);
  if (file instanceof SocketPairEnd) file.writeAll(bytes);
  else file?.write(bytes, null);
}
