import { Pidfd } from '../../descriptors/pidfd.ts';
import { ERRNO } from '../../kernel/errno.ts';
import type { Outcome, Process, Thread, Zombie } from '../../kernel/kernel.ts';
import { CODE, endOf, signalOfChild } from '../../kernel/signals.ts';
import { type Identity, identityOf } from '../../kernel/users/credentials.ts';
import { CALL } from '../../trace/calls.ts';
import type { HandlerTable } from '../handler.ts';

// Options of wait(2).
const WNOHANG = 1;
const WSTOPPED = 2;
const WEXITED = 4;
const WCONTINUED = 8;
const WNOWAIT = 0x1000000;

const __WALL = 0x40000000;

// ID types of waitid(2).
const P_ALL = 0;
const P_PGID = 2;
const P_PIDFD = 3;

/** A child's state change. */
interface Change {
  readonly child: Identity;
  /** The status for wait4(2). */
  readonly status: number;
  /** The `si_code` and `si_status` for waitid(2). */
  readonly code: number;
  readonly value: number;
}

type ChildFilter = (child: { readonly id: number; readonly group: number }) => boolean;

/** Waits for a child to change state, and passes the change to `report`. */
function waitFor(
  thread: Thread,
  matches: ChildFilter,
  options: number,
  report: (change: Change) => number,
): Outcome {
  const { process } = thread;
  const zombie = [...process.zombies].find(([id, { group }]) => matches({ id, group }));
  if (zombie !== undefined && (options & WEXITED) !== 0) {
    if ((options & WNOWAIT) === 0) reap(thread, ...zombie);
    const [, { identity: child, status }] = zombie;
    return report({ child, status, ...endOf(status) });
  }
  const children = [...process.machine.processes.values()].filter(
    (child) => child.parent === process && matches(child),
  );
  for (const child of children) {
    const change = stopOrContinueOf(child, options);
    if (change === null) continue;
    if ((options & WNOWAIT) === 0) child.signals.news = null;
    return report(change);
  }
  if (children.length === 0 && zombie === undefined) return ERRNO.ECHILD;
  return (options & WNOHANG) !== 0 ? 0 : thread.waitFor([]);
}

function stopOrContinueOf(process: Process, options: number): Change | null {
  const { news, stoppedBy } = process.signals;
  const child = identityOf(process);
  if (news === 'stopped' && (options & WSTOPPED) !== 0)
    return { child, status: (stoppedBy << 8) | 0x7f, code: CODE.CLD_STOPPED, value: stoppedBy };
  const SIGCONT = 18;
  if (news === 'continued' && (options & WCONTINUED) !== 0)
    return { child, status: 0xffff, code: CODE.CLD_CONTINUED, value: SIGCONT };
  return null;
}

/** Reaps a zombie, in both the virtual and the real kernel. */
function reap(thread: Thread, id: number, { realId, used }: Zombie): void {
  thread.process.zombies.delete(id);
  thread.process.processor.ofChildren += used;
  thread.native({ 0: realId, 1: 0, 2: __WALL | WNOHANG, 3: 0 }, CALL.wait4);
}

export const WAIT_CALLS: HandlerTable = {
  wait4(thread) {
    const [id, options] = [thread.int(0), thread.int(2)];
    const INT_MIN = -(2 ** 31);
    if (id === INT_MIN) return ERRNO.ESRCH;
    if ((options & ~(WNOHANG | WSTOPPED | WCONTINUED | 0xe0000000)) !== 0) return ERRNO.EINVAL;
    const ownGroup = thread.process.group;
    const matches: ChildFilter = (child) =>
      id > 0 ? child.id === id : id === -1 || child.group === (id === 0 ? ownGroup : -id);
    return waitFor(thread, matches, options | WEXITED, (change) => {
      const [status, usage] = [thread.argument(1), thread.argument(3)];
      if (status !== 0) thread.putInt(status, change.status);
      if (usage !== 0) thread.put(usage, Buffer.alloc(144));
      return change.child.id;
    });
  },
  waitid(thread) {
    const { table } = thread.process;
    const [kind, infoAddress] = [thread.int(0), thread.argument(2)];
    if ((thread.int(3) & (WSTOPPED | WEXITED | WCONTINUED)) === 0 || kind < P_ALL || kind > P_PIDFD)
      return ERRNO.EINVAL;
    const pidfd = kind === P_PIDFD ? table.get(thread.int(1)) : null;
    if (pidfd !== null && !(pidfd instanceof Pidfd)) return ERRNO.EBADF;
    const id = pidfd?.target.id ?? thread.int(1);
    const options = thread.int(3) | (pidfd?.blocks === false ? WNOHANG : 0);
    const ownGroup = thread.process.group;
    const matches: ChildFilter = (child) =>
      kind === P_ALL || (kind === P_PGID ? child.group === (id || ownGroup) : child.id === id);
    const result = waitFor(thread, matches, options, ({ child, code, value }) => {
      if (infoAddress !== 0) thread.put(infoAddress, signalOfChild(child, code, value).info);
      return 1;
    });
    if (result === 0 && (thread.int(3) & WNOHANG) === 0) return ERRNO.EAGAIN;
    // With WNOHANG and no state change, the `siginfo_t` is zeroed.
    if (result === 0 && infoAddress !== 0) thread.put(infoAddress, Buffer.alloc(128));
    return result === 1 ? 0 : result;
  },
};
