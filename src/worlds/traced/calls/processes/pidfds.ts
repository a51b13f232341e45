import { readlinkSync } from 'node:fs';
import { outside } from '../../../../core/determinism/thread-state.ts';
import { Pidfd } from '../../descriptors/pidfd.ts';
import { ERRNO } from '../../kernel/errno.ts';
import { O_CLOEXEC, O_NONBLOCK } from '../../kernel/files/open-flags.ts';
import type { Thread } from '../../kernel/kernel.ts';
import { bindDescription } from '../descriptors.ts';
import type { HandlerTable } from '../handler.ts';
import { isUsable } from '../open-descriptor.ts';
import { readSiginfo, sendToId, threadById } from './signals.ts';

/** The PID to which the first argument refers. It may be a pidfd or an open directory `/proc/PID`. */
function targetOf(thread: Thread): number | null {
  const { description, process, tracee } = thread;
  if (description instanceof Pidfd) return description.target.id;
  if (!isUsable(thread, thread.int(0))) return null;
  const path = outside(() =>
    process.machine.files.seen(readlinkSync(`/proc/${tracee.tid}/fd/${thread.int(0)}`)),
  );
  const [, id] = /^\/proc\/(\d+)$/.exec(path) ?? [];
  return id === undefined ? null : Number(id);
}

export const PIDFD_CALLS: HandlerTable = {
  pidfd_open(thread) {
    const [id, flags] = [thread.int(0), thread.int(1)];
    if (id <= 0 || (flags & ~O_NONBLOCK) !== 0) return ERRNO.EINVAL;
    const { processes } = thread.process.machine;
    const isZombie = [...processes.values()].some(({ zombies }) => zombies.has(id));
    const target = isZombie ? { id, hasEnded: true } : processes.get(id);
    if (target === undefined) return threadById(thread, id) === null ? ERRNO.ESRCH : ERRNO.EINVAL;
    // A real pidfd of the caller serves as the placeholder.
    const fd = thread.native({ 0: thread.process.realId });
    return bindDescription(thread, fd, new Pidfd(target), flags | O_CLOEXEC);
  },
  pidfd_send_signal(thread) {
    const [signal, infoAddress] = [thread.int(1), thread.argument(2)];
    if (thread.int(3) !== 0) return ERRNO.EINVAL;
    const id = targetOf(thread);
    if (id === null) return ERRNO.EBADF;
    const info = infoAddress === 0 ? undefined : readSiginfo(thread, signal, infoAddress);
    return typeof info === 'number' ? info : sendToId(thread, id, signal, info);
  },
};
