import { ERRNO } from '../../kernel/errno.ts';
import type { Outcome, Process, Thread } from '../../kernel/kernel.ts';
import { RLIMIT_CPU } from '../../kernel/resource-limits.ts';
import { enforceProcessorLimit } from '../../kernel/time/processor-limit.ts';
import type { Answers } from '../handler.ts';

interface LimitCall {
  readonly process: Process;
  readonly resource: number;
  /** `given` is the address of the new limits and `into` the address for the old limits. Either may be 0. */
  readonly given: number;
  readonly into: number;
}

function limit(thread: Thread, { process, resource, given, into }: LimitCall): Outcome {
  const before = process.limits.get(resource);
  if (before === undefined) return thread.native();
  const bytes = given === 0 ? null : thread.copy(given, 16);
  const after = bytes && { soft: bytes.readBigUInt64LE(0), hard: bytes.readBigUInt64LE(8) };
  if (after !== null && after.soft > after.hard) return ERRNO.EINVAL;
  if (after !== null && after.hard > before.hard) return ERRNO.EPERM;
  if (into !== 0) {
    const old = Buffer.alloc(16);
    old.writeBigUInt64LE(before.soft, 0);
    old.writeBigUInt64LE(before.hard, 8);
    thread.put(into, old);
  }
  if (after === null) return 0;
  process.limits.set(resource, after);
  if (resource === RLIMIT_CPU) enforceProcessorLimit(process);
  return 0;
}

export const LIMIT_CALLS: Answers = {
  prlimit64(thread) {
    const { process: own } = thread;
    const id = thread.int(0);
    const process = id === 0 ? own : own.machine.processes.get(id);
    if (process === undefined) return ERRNO.ESRCH;
    const [resource, given, into] = [thread.int(1), thread.argument(2), thread.argument(3)];
    if (process.limits.get(resource) === undefined)
      return thread.native({ 0: process === own ? 0 : process.realId });
    return limit(thread, { process, resource, given, into });
  },
  getrlimit: (thread) =>
    limit(thread, { process: thread.process, resource: thread.int(0), given: 0, into: thread.argument(1) }),
  setrlimit: (thread) =>
    limit(thread, { process: thread.process, resource: thread.int(0), given: thread.argument(1), into: 0 }),
};
