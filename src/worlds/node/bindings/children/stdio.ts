import { constants } from 'node:fs';
import { type OpenFile, open } from '../../files/open-file.ts';
import { SocketPairEnd } from '../../machine/socket-pair.ts';
import type { Untyped } from '../../realm/internals.ts';
import { filesOf } from '../fs/process-files.ts';
import type { Owner } from '../owner.ts';
import { refusal } from '../refused.ts';

/** Standard input, output or another descriptor of a new process, as Node's library asks for it. */
export interface Stdio {
  readonly type: 'pipe' | 'overlapped' | 'ignore' | 'inherit' | 'fd' | 'wrap';
  /** `Pipe` of the process that starts it, or a stream that it gives away. */
  readonly handle?: Untyped;
  readonly fd?: number;
  /** Data for a process that is awaited. */
  readonly input?: ArrayBufferView;
}

/** Opens the descriptors of a new process. `connect` gets this process's end of each pipe. */
export function openStdio(
  owner: Owner,
  all: readonly Stdio[],
  connect: (end: SocketPairEnd, stdio: Stdio, fd: number) => void,
): Map<number, OpenFile | SocketPairEnd> {
  const files = filesOf(owner);
  const opened = new Map<number, OpenFile | SocketPairEnd>();
  all.forEach((stdio, fd) => {
    const { type, handle, fd: own = fd } = stdio;
    if (type === 'pipe' || type === 'overlapped') {
      const [here, there] = SocketPairEnd.pair(owner.kernel);
      connect(here, stdio, fd);
      opened.set(fd, there);
    } else if (type === 'ignore') {
      opened.set(fd, open(files.disk, '/dev/null', constants.O_RDWR, 0));
    } else if (type === 'wrap') {
      const end: SocketPairEnd | null = handle.end ?? null;
      if (end === null) throw refusal(owner, 'a socket as the standard input or output of another process');
      opened.set(fd, end.share());
    } else opened.set(fd, (files.pipeAt(own) ?? files.file(own)).share());
  });
  return opened;
}

/** Writes text of the process itself, such as its last error, to one of its descriptors. */
export function printTo(file: OpenFile | SocketPairEnd | undefined, text: string): void {
  const bytes = Buffer.from(text);
  if (file instanceof SocketPairEnd) file.writeAll(bytes);
  else file?.write(bytes, null);
}
