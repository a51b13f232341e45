import { SignalDescription } from '../../descriptors/signals.ts';
import { ERRNO } from '../../kernel/errno.ts';
import { INIT } from '../../kernel/files/process-files.ts';
import { HANDLED, type Outcome, PASS_THROUGH, type Process, type Thread } from '../../kernel/kernel.ts';
import { RLIMIT_SIGPENDING } from '../../kernel/resource-limits.ts';
import {
  bitOf,
  CODE,
  SIGCONT,
  SIGRTMAX,
  SIGRTMIN,
  type Signal,
  signalFrom,
  UNBLOCKABLE,
} from '../../kernel/signals.ts';
import { CAP_KILL } from '../../kernel/users/capabilities.ts';
import { has, identityOf } from '../../kernel/users/credentials.ts';
import { bindDescription } from '../descriptors.ts';
import type { Handler, HandlerTable } from '../handler.ts';
import { timeoutAt, within } from '../timeouts.ts';

const NEW_SIGNALFD = -1;
const MASK_BYTES = 8;

/** Reads a `sigset_t`. Returns null for a bad address. */
function readSigset(thread: Thread, address: number): bigint | null {
  const bytes = thread.read(address, MASK_BYTES);
  return bytes.length < MASK_BYTES ? null : bytes.readBigUInt64LE(0);
}

/** Builds the handler of signalfd(2), whose arguments are a descriptor or -1, the mask, its size, and flags at the index `flags`. */
function signalfdHandler(flags: number | null): Handler {
  return (thread) => {
    const { process } = thread;
    const { signalReaders: readers } = process;
    const mask = readSigset(thread, thread.argument(1));
    if (mask === null) return ERRNO.EFAULT;
    const result = thread.native();
    if (thread.int(0) !== NEW_SIGNALFD) {
      const existing = process.table.get(thread.int(0));
      if (existing instanceof SignalDescription) existing.mask = mask & ~UNBLOCKABLE;
      return result;
    }
    const pending = () =>
      [...process.threads].reduce((all, other) => all | other.pending.mask, process.signals.pending.mask);
    const description = new SignalDescription(mask & ~UNBLOCKABLE, pending, (other) => readers.delete(other));
    readers.add(description);
    return bindDescription(thread, result, description, flags === null ? 0 : thread.int(flags));
  };
}

/** Dequeues a signal in `wanted` that is pending for the thread or its process. */
function dequeue({ pending, process }: Thread, wanted: bigint): Signal | null {
  const signal = pending.first(wanted) ?? process.signals.pending.first(wanted);
  if (signal === null) return null;
  pending.remove(signal);
  process.signals.pending.remove(signal);
  return signal;
}

/** read(2) on a signalfd: dequeues as many signals as fit, or blocks. */
export function readSignals(thread: Thread, description: SignalDescription): Outcome {
  const SIZE = 128;
  const capacity = Math.floor(thread.argument(2) / SIZE);
  if (capacity === 0) return ERRNO.EINVAL;
  let read = 0;
  for (; read < capacity; read++) {
    const signal = dequeue(thread, description.mask);
    if (signal === null) break;
    thread.put(thread.argument(1) + SIZE * read, signalfdInfo(signal));
  }
  if (read > 0) return SIZE * read;
  return description.blocks ? thread.waitFor([description]) : ERRNO.EAGAIN;
}

/** Encodes a `struct signalfd_siginfo` (signalfd(2)). */
function signalfdInfo({ info }: Signal): Buffer {
  const bytes = Buffer.alloc(128);
  const code = info.readInt32LE(8);
  bytes.writeInt32LE(info.readInt32LE(0), 0);
  bytes.writeInt32LE(code, 8);
  if (code === CODE.SI_TIMER) {
    info.copy(bytes, 24, 16, 24); // timer, overruns
    info.copy(bytes, 44, 24, 28);
    info.copy(bytes, 48, 24, 32);
    return bytes;
  }
  info.copy(bytes, 12, 16, 24); // process, user
  const isChildStatus = code >= CODE.CLD_EXITED && code <= CODE.CLD_CONTINUED;
  info.copy(bytes, isChildStatus ? 40 : 44, 24, 28); // status, or value
  if (!isChildStatus) info.copy(bytes, 48, 24, 32);
  return bytes;
}

function isSignal(signal: number): boolean {
  return signal >= 0 && signal <= SIGRTMAX;
}

/** Sends a signal to a process, or only to `options.targetThread`. `to` is null if no such PID exists. */
function send(
  thread: Thread,
  to: Process | null,
  signal: number,
  options: { readonly targetThread?: Thread; readonly info?: Signal } = {},
): Outcome {
  if (!isSignal(signal)) return ERRNO.EINVAL;
  if (to === null) return ERRNO.ESRCH;
  const { process, credentials } = thread;
  if (!maySignal(thread, options.targetThread ?? to, signal)) return ERRNO.EPERM;
  // PID 1 of a container ignores even SIGKILL and SIGSTOP from inside (pid_namespaces(7)).
  if (to.id === INIT && (bitOf(signal) & UNBLOCKABLE) !== 0n) return 0;
  // RLIMIT_SIGPENDING applies to real-time signals, except those from kill(2), which carry no data.
  const isQueued = signal >= SIGRTMIN && (options.targetThread !== undefined || options.info !== undefined);
  if (isQueued && pendingCount(to) >= to.limits.get(RLIMIT_SIGPENDING)!.soft) return ERRNO.EAGAIN;
  const code = options.targetThread === undefined ? CODE.SI_USER : CODE.SI_TKILL;
  for (let ancestor = to.parent; ancestor !== null; ancestor = ancestor.parent)
    if (ancestor === process) to.signals.fromAncestors.add(signal);
  if (signal !== 0)
    to.signals.receive(
      options.info ?? signalFrom(identityOf({ id: process.id, credentials }), signal, code),
      options.targetThread,
    );
  return thread.hasEnded ? HANDLED : 0;
}

/** Whether `thread` has permission to signal a process or a thread (kill(2)). */
function maySignal(thread: Thread, to: Process | Thread, signal: number): boolean {
  const { credentials, process } = thread;
  if (process.machine.files.owners === null || has(credentials, CAP_KILL)) return true;
  const { real, effective } = credentials.user;
  const { real: targetUid, saved } = to.credentials.user;
  const other = 'process' in to ? to.process : to;
  if (signal === SIGCONT && other.session === process.session) return true;
  return other === process || [real, effective].some((id) => id === targetUid || id === saved);
}

function pendingCount({ signals, threads }: Process): number {
  return [...threads].reduce((sum, { pending }) => sum + pending.count, signals.pending.count);
}

/** Finds a live process by its PID or by the ID of one of its threads. */
export function liveProcessById(thread: Thread, id: number): Process | undefined {
  return thread.process.machine.processes.get(id) ?? threadById(thread, id)?.process;
}

/** Like `liveProcessById`, but returns 'zombie' for an unreaped process, on which signals have no effect. */
function processOrZombie(thread: Thread, id: number): Process | null | 'zombie' {
  const { processes } = thread.process.machine;
  const process = liveProcessById(thread, id);
  if (process !== undefined) return process;
  return [...processes.values()].some(({ zombies }) => zombies.has(id)) ? 'zombie' : null;
}

/** Sends a signal to the process with this ID, which may be a zombie. */
export function sendToId(thread: Thread, id: number, signal: number, info?: Signal): Outcome {
  const to = processOrZombie(thread, id);
  return to === 'zombie' ? send(thread, thread.process, 0) : send(thread, to, signal, info && { info });
}

/** Finds a thread by its ID, optionally only in the process `pid`. */
export function threadById({ process }: Thread, id: number, pid: number | null = null): Thread | null {
  for (const { id: owner, threads } of process.machine.processes.values())
    for (const thread of threads) if (thread.id === id && (pid === null || owner === pid)) return thread;
  return null;
}

function sendToThread(
  thread: Thread,
  pid: number | null,
  id: number,
  signal: number,
  info?: Signal,
): Outcome {
  if (id <= 0 || (pid ?? 1) <= 0) return ERRNO.EINVAL;
  const to = threadById(thread, id, pid);
  return send(thread, to?.process ?? null, signal, {
    ...(to !== null && { targetThread: to }),
    ...(info && { info }),
  });
}

/** Reads the `siginfo_t` of rt_sigqueueinfo(2). Returns EPERM if its `si_code` claims that the kernel sent the signal. */
export function readSiginfo(thread: Thread, signal: number, address: number): Signal | number {
  const info = thread.copy(address, 128);
  info.writeInt32LE(signal, 0);
  return info.readInt32LE(8) >= 0 ? ERRNO.EPERM : { number: signal, info };
}

/** Whether rt_sigaction(2) can fail only for a bad address, and does not overwrite its input. */
function isValidSigaction(thread: Thread): boolean {
  const signal = thread.int(0);
  const isCatchable = signal >= 1 && signal <= SIGRTMAX && (bitOf(signal) & UNBLOCKABLE) === 0n;
  return isCatchable && thread.argument(3) === MASK_BYTES && thread.argument(1) !== thread.argument(2);
}

export const SIGNAL_CALLS: HandlerTable = {
  rt_sigaction(thread) {
    const [signal, action] = [thread.int(0), thread.argument(1)];
    const result = thread.resumesAtOnce && isValidSigaction(thread) ? PASS_THROUGH : thread.native();
    if ((result !== 0 && result !== PASS_THROUGH) || action === 0) return result;
    const { signals, threads } = thread.process;
    const { actions, pending } = signals;
    actions.set(signal, thread.copy(action, 32));
    if (actions.effectOf(signal) !== 'nothing') return result;
    const bit = 1n << BigInt(signal - 1);
    for (const queue of [pending, ...[...threads].map((other) => other.pending)]) queue.drop(bit);
    return result;
  },
  rt_sigpending(thread) {
    const mask = Buffer.alloc(MASK_BYTES);
    mask.writeBigUInt64LE((thread.pending.mask | thread.process.signals.pending.mask) & thread.blocked, 0);
    thread.put(thread.argument(0), mask);
    return 0;
  },
  // `LinuxThread.follow` has already intercepted the return from any handler that Momus started.
  rt_sigreturn: () => PASS_THROUGH,
  kill(thread) {
    const [id, signal] = [thread.int(0), thread.int(1)];
    const { process } = thread;
    if (id === INIT && process.machine.outerId === INIT) return isSignal(signal) ? ERRNO.EPERM : ERRNO.EINVAL;
    if (id > 0) {
      const to = processOrZombie(thread, id);
      if (to === null && isSignal(signal) && process.machine.signalOthers(id, signal)) return 0;
      return to === 'zombie' ? send(thread, process, 0) : send(thread, to, signal);
    }
    const group = id === 0 ? process.group : -id;
    const all = [...process.machine.processes.values()].filter((other) =>
      id === -1 ? other !== process && other.id !== INIT : other.group === group,
    );
    // Signal the caller last, because the signal may kill it.
    const inOrder = [
      ...all.filter((other) => other !== process),
      ...all.filter((other) => other === process),
    ];
    const reachedSimulated = id < -1 && isSignal(signal) && process.machine.signalOthers(id, signal);
    let result: Outcome = reachedSimulated ? 0 : send(thread, null, signal);
    // The call succeeds if at least one process can be signalled.
    for (const to of inOrder) {
      const sent = send(thread, to, signal);
      if (sent !== ERRNO.EPERM || result === ERRNO.ESRCH) result = sent;
    }
    return result;
  },
  tkill: (thread) => sendToThread(thread, null, thread.int(0), thread.int(1)),
  tgkill: (thread) => sendToThread(thread, thread.int(0), thread.int(1), thread.int(2)),
  rt_sigqueueinfo(thread) {
    const info = readSiginfo(thread, thread.int(1), thread.argument(2));
    return typeof info === 'number' ? info : sendToId(thread, thread.int(0), thread.int(1), info);
  },
  rt_tgsigqueueinfo(thread) {
    const info = readSiginfo(thread, thread.int(2), thread.argument(3));
    return typeof info === 'number'
      ? info
      : sendToThread(thread, thread.int(0), thread.int(1), thread.int(2), info);
  },
  rt_sigsuspend(thread) {
    if (readSigset(thread, thread.argument(0)) === null) return ERRNO.EFAULT;
    thread.setTemporaryMask(thread.argument(0));
    return thread.waitFor([]);
  },
  signalfd: signalfdHandler(null),
  signalfd4: signalfdHandler(3),
  pause: (thread) => thread.waitFor([]),
  rt_sigtimedwait(thread) {
    const wanted = readSigset(thread, thread.argument(0));
    if (wanted === null) return ERRNO.EFAULT;
    const signal = dequeue(thread, wanted & ~UNBLOCKABLE);
    if (signal !== null) {
      if (thread.argument(1) !== 0) thread.put(thread.argument(1), signal.info);
      return signal.number;
    }
    const timeout = timeoutAt(thread, thread.argument(2));
    if (thread.hasTimedOut || timeout === 0) return ERRNO.EAGAIN;
    thread.wanted = wanted & ~UNBLOCKABLE;
    return thread.waitFor([], within(thread, timeout));
  },
};
