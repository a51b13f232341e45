import { ERRNO } from '../../kernel/errno.ts';
import type { Outcome, Process, Thread } from '../../kernel/kernel.ts';
import { RLIMIT_CPU } from '../../kernel/resource-limits.ts';
import { enforceCpuLimit } from '../../kernel/time/cpu-limit.ts';
import type { HandlerTable } from '../handler.ts';

interface LimitCall {
  readonly process: Process;
  readonly resource: number;
  /** The addresses of the new limits and of the buffer for the old limits. Either may be 0. */
  readonly newAddress: number;
  readonly oldAddress: number;
}

function prlimit(thread: Thread, { process, resource, newAddress, oldAddress }: LimitCall): Outcome {
  const before = process.limits.get(resource);
  if (before === undefined) return thread.native();
  const bytes = newAddress === 0 ? null : thread.copy(newAddress, 16);
  const after = bytes && { soft: bytes.readBigUInt64LE(0), hard: bytes.readBigUInt64LE(8) };
  if (after !== null && after.soft > after.hard) return ERRNO.EINVAL;
  if (after !== null && after.hard > before.hard) return ERRNO.EPERM;
  if (oldAddress !== 0) {
    const old = Buffer.alloc(16);
    old.writeBigUInt64LE(before.soft, 0);
    old.writeBigUInt64LE(before.hard, 8);
    thread.put(oldAddress, old);
  }
  if (after === null) return 0;
  process.limits.set(resource, after);
  if (resource === RLIMIT_CPU) enforceCpuLimit(process);
  return 0;
}

export const LIMIT_CALLS: HandlerTable = {
  prlimit64(thread) {
    const { process: caller } = thread;
    const id = thread.int(0);
    const process = id === 0 ? caller : caller.machine.processes.get(id);
    if (process === undefined) return ERRNO.ESRCH;
    const [resource, newAddress, oldAddress] = [thread.int(1), thread.argument(2), thread.argument(3)];
    if (process.limits.get(resource) === undefined)
      return thread.native({ 0: process === caller ? 0 : process.realId });
    return prlimit(thread, { process, resource, newAddress, oldAddress });
  },
  getrlimit: (thread) =>
    prlimit(thread, {
      process: thread.process,
      resource: thread.int(0),
      newAddress: 0,
      oldAddress: thread.argument(1),
    }),
  setrlimit: (thread) =>
    prlimit(thread, {
      process: thread.process,
      resource: thread.int(0),
      newAddress: thread.argument(1),
      oldAddress: 0,
    }),
};
