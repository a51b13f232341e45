import { outside } from '../../../../core/determinism/thread-state.ts';
import { openAnyway, withPermission } from '../../../local/disk/open-anyway.ts';
import { DatagramDescription } from '../../descriptors/datagrams.ts';
import type { Description } from '../../descriptors/description.ts';
import { PassedFile } from '../../descriptors/passed-file.ts';
import { isSocket, type Socket } from '../../descriptors/socket.ts';
import { openState } from '../../disk/open-state.ts';
import { ERRNO } from '../../kernel/errno.ts';
import { O_CLOEXEC, O_CREAT, O_RDWR, O_TRUNC } from '../../kernel/files/open-flags.ts';
import type { Thread } from '../../kernel/kernel.ts';
import { CALL } from '../../trace/calls.ts';
import { openReal } from '../open-descriptor.ts';
import { type Control, type ControlWriter, controlMessages } from './control-messages.ts';

const SOL_SOCKET = 1;
const SCM_RIGHTS = 1;
export const MSG_CMSG_CLOEXEC = 0x40000000;

/** Descriptors that a program passes to another with a message (SCM_RIGHTS). */
export function passedDescriptors(thread: Thread, socket: Socket, control: Control): Description[] | number {
  if (!socket.passages) return [];
  const passed: Description[] = [];
  for (const { level, type, content } of controlMessages(thread, control)) {
    if (level !== SOL_SOCKET || type !== SCM_RIGHTS) continue;
    for (let at = 0; at + 4 <= content.length; at += 4) {
      const fd = content.readInt32LE(at);
      const description = thread.process.table.get(fd) ?? fileOf(thread, fd);
      if (description === null) return ERRNO.EBADF;
      passed.push(description);
    }
  }
  return passed;
}

/** Gives the program the descriptors that came with the message of `length` bytes that it has just read. */
export function takeDescriptors(
  thread: Thread,
  socket: Socket,
  control: ControlWriter,
  { length, flags }: { readonly length: number; readonly flags: number },
): void {
  const passed = socket.passages?.back.take(length) ?? [];
  if (passed.length === 0) return;
  const how = (flags & MSG_CMSG_CLOEXEC) === 0 ? 0 : O_CLOEXEC;
  const fds = passed.slice(0, control.room >> 2).map((one) => newDescriptor(thread, one, how));
  for (const one of passed) one.release();
  if (fds.length < passed.length) control.cut();
  if (fds.length > 0) control.put(SOL_SOCKET, SCM_RIGHTS, new Uint8Array(Int32Array.from(fds).buffer));
}

/** Null where a process has no such descriptor. */
function fileOf(thread: Thread, fd: number): PassedFile | null {
  const ONLY_ONCE = O_CREAT | O_TRUNC | 0o200;
  return outside(() => {
    try {
      const { flags, position } = openState(thread, fd);
      const how = flags & ~ONLY_ONCE;
      return new PassedFile(openAnyway(`/proc/${thread.tracee.tid}/fd/${fd}`, how), how, position);
    } catch {
      return null;
    }
  });
}

/** The real kernel makes a stand-in, for sockets one of their kind, since programs ask it for that. */
function newDescriptor(thread: Thread, description: Description, how: number): number {
  const { table } = thread.process;
  if (description instanceof PassedFile) {
    const { path, flags, position } = description;
    const open = () => openReal(thread, path, (flags & ~O_CLOEXEC) | how);
    const file = outside(() => withPermission(path, open));
    if (file >= 0 && position > 0) thread.native({ 0: file, 1: position, 2: 0 }, CALL.lseek);
    return file;
  }
  const type = description instanceof DatagramDescription ? 2 : 1;
  const fd = isSocket(description)
    ? thread.native({ 0: description.family, 1: type | how, 2: 0 }, CALL.socket)
    : openReal(thread, '/dev/null', O_RDWR | how);
  if (fd >= 0) table.set(fd, description, how !== 0);
  return fd;
}
