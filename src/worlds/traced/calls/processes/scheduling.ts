import { CallError } from '../../kernel/call-error.ts';
import { ERRNO } from '../../kernel/errno.ts';
import type { Thread } from '../../kernel/kernel.ts';
import { CALL } from '../../trace/calls.ts';
import { SCHEDULING_POLICIES } from '../allow-lists/processes.ts';
import type { HandlerTable } from '../handler.ts';
import { threadById } from './signals.ts';

/** The scheduling attributes of a thread (sched(7)). Programs can read them back, but they do not bias the schedule that the seed draws. */
interface Attributes {
  /** The mask of CPUs on which the thread may run. */
  readonly affinity: number;
  readonly nice: number;
  /** The policy, which may include SCHED_RESET_ON_FORK. */
  readonly policy: number;
}

const DEFAULTS: Attributes = { affinity: -1, nice: 0, policy: 0 };
const ATTRIBUTES = new WeakMap<Thread, Attributes>();

const SCHED_RESET_ON_FORK = 0x4000_0000;
const [MIN_NICE, MAX_NICE] = [-20, 19];
const CPU_MASK_BYTES = 8;
/** SCHED_ATTR_SIZE_VER0: the first version of `struct sched_attr`. */
const SCHED_ATTR_BYTES = 48;

const attributesOf = (thread: Thread): Attributes => ATTRIBUTES.get(thread) ?? DEFAULTS;

function change(thread: Thread, changes: Partial<Attributes>): number {
  ATTRIBUTES.set(thread, { ...attributesOf(thread), ...changes });
  return 0;
}

/** Gives a new thread or process the attributes of the thread that created it. */
export function inheritScheduling(child: Thread, parent: Thread): void {
  const attributes = ATTRIBUTES.get(parent);
  if (attributes !== undefined)
    change(child, { ...attributes, policy: attributes.policy & ~SCHED_RESET_ON_FORK });
}

/** The thread whose ID is the first argument, where 0 means the caller. */
function targetOf(thread: Thread): Thread {
  const id = thread.int(0);
  if (id === 0) return thread;
  const target = threadById(thread, id);
  if (target !== null) return target;
  const isAffinity = thread.call === CALL.sched_getaffinity || thread.call === CALL.sched_setaffinity;
  throw new CallError(id < 0 && !isAffinity ? ERRNO.EINVAL : ERRNO.ESRCH);
}

const allCpus = ({ process }: Thread): number => 2 ** process.machine.scheduler.cores - 1;
const cpusOf = (thread: Thread): number => (attributesOf(thread).affinity & allCpus(thread)) >>> 0;

/** The threads that the `which` and `who` arguments of getpriority(2) select. */
function selectedThreads(thread: Thread): Thread[] {
  const [PRIO_PROCESS, PRIO_PGRP, PRIO_USER] = [0, 1, 2];
  const [which, who] = [thread.int(0), thread.int(1)];
  if (which < PRIO_PROCESS || which > PRIO_USER) throw new CallError(ERRNO.EINVAL);
  const idOf = ({ id, process, credentials }: Thread): number =>
    which === PRIO_PROCESS ? id : which === PRIO_PGRP ? process.group : credentials.user.real;
  const selected = [...thread.process.machine.processes.values()]
    .flatMap(({ threads }) => [...threads])
    .filter((candidate) => idOf(candidate) === (who || idOf(thread)));
  if (selected.length === 0) throw new CallError(ERRNO.ESRCH);
  return selected;
}

/** Fails the call unless an unprivileged thread may choose this policy and static priority. */
function checkPolicy(thread: Thread, policy: number, priority: number): void {
  const isRealTime = [1, 2].includes(policy & ~SCHED_RESET_ON_FORK);
  if (isRealTime ? priority < 1 || priority > 99 : priority !== 0) throw new CallError(ERRNO.EINVAL);
  SCHEDULING_POLICIES.check(thread, policy & ~SCHED_RESET_ON_FORK);
}

const clampNice = (nice: number): number => Math.max(MIN_NICE, Math.min(MAX_NICE, nice));

export const SCHEDULING_CALLS: HandlerTable = {
  sched_getaffinity(thread) {
    const mask = Buffer.alloc(CPU_MASK_BYTES);
    if (thread.int(1) <= 0 || thread.int(1) % CPU_MASK_BYTES !== 0) return ERRNO.EINVAL;
    mask.writeUInt32LE(cpusOf(targetOf(thread)));
    thread.put(thread.argument(2), mask);
    return mask.length;
  },
  sched_getscheduler: (thread) => attributesOf(targetOf(thread)).policy,
  sched_getparam(thread) {
    if (thread.argument(1) === 0) return ERRNO.EINVAL;
    targetOf(thread);
    thread.putInt(thread.argument(1), 0);
    return 0;
  },
  sched_getattr(thread) {
    // The real kernel checks the arguments and fills in the size.
    const { policy, nice } = attributesOf(targetOf(thread));
    const result = thread.native({ 0: 0 });
    if (result !== 0) return result;
    const fields = Buffer.alloc(SCHED_ATTR_BYTES);
    fields.writeInt32LE(policy & ~SCHED_RESET_ON_FORK, 4);
    fields.writeInt32LE(Number((policy & SCHED_RESET_ON_FORK) !== 0), 8);
    fields.writeInt32LE(nice, 16);
    thread.put(thread.argument(1) + 4, fields.subarray(4));
    return 0;
  },
  sched_rr_get_interval(thread) {
    targetOf(thread);
    return thread.native({ 0: 0 });
  },
  getcpu(thread) {
    const cpus = cpusOf(thread);
    const [cpu, node] = [thread.argument(0), thread.argument(1)];
    if (cpu !== 0) thread.putInt(cpu, 31 - Math.clz32(cpus & -cpus));
    if (node !== 0) thread.putInt(node, 0);
    return 0;
  },
  sched_setaffinity(thread) {
    const affinity = Buffer.concat(
      [thread.copy(thread.argument(2), Math.min(4, thread.argument(1)))],
      4,
    ).readInt32LE();
    const target = targetOf(thread);
    return (affinity & allCpus(thread)) === 0 ? ERRNO.EINVAL : change(target, { affinity });
  },
  sched_yield(thread) {
    thread.process.machine.scheduler.priorities?.lower(thread);
    return 0;
  },
  // The call returns 20 minus the nice value.
  getpriority: (thread) => 20 - Math.min(...selectedThreads(thread).map((other) => attributesOf(other).nice)),
  setpriority(thread) {
    const nice = clampNice(thread.int(2));
    const results = selectedThreads(thread).map((other) =>
      nice < attributesOf(other).nice ? ERRNO.EACCES : change(other, { nice }),
    );
    return Math.min(...results);
  },
  sched_setscheduler(thread) {
    if (thread.argument(2) === 0) return ERRNO.EINVAL;
    const target = targetOf(thread);
    checkPolicy(thread, thread.int(1), thread.readInt(thread.argument(2)));
    return change(target, { policy: thread.int(1) });
  },
  sched_setparam(thread) {
    if (thread.argument(1) === 0) return ERRNO.EINVAL;
    checkPolicy(thread, attributesOf(targetOf(thread)).policy, thread.readInt(thread.argument(1)));
    return 0;
  },
  sched_setattr(thread) {
    if (thread.argument(1) === 0 || thread.int(2) !== 0) return ERRNO.EINVAL;
    const fields = thread.copy(thread.argument(1), SCHED_ATTR_BYTES);
    const target = targetOf(thread);
    const [policy, flags, nice] = [
      fields.readInt32LE(4),
      fields.readInt32LE(8),
      clampNice(fields.readInt32LE(16)),
    ];
    // The only supported flag is SCHED_FLAG_RESET_ON_FORK.
    if ((flags & ~1) !== 0) return ERRNO.EINVAL;
    checkPolicy(thread, policy, fields.readInt32LE(20));
    if (nice < attributesOf(target).nice) return ERRNO.EPERM;
    return change(target, { policy: policy | (flags * SCHED_RESET_ON_FORK), nice });
  },
  // A hint for the real disk's scheduler.
  ioprio_set: () => 0,
};
