import { outside } from '../../../../core/determinism/thread-state.ts';
import type { Nanos } from '../../../../core/world/nanos.ts';
import { DatagramDescription } from '../../descriptors/datagrams.ts';
import { StreamDescription } from '../../descriptors/stream.ts';
import { openState } from '../../disk/open-state.ts';
import { CALL, numbersOf } from '../../trace/calls.ts';
import type { Outcome, Thread } from '../kernel.ts';
import { hasEvents } from './busy-time.ts';

/** Calls whose arguments are left out of the signature: they have none, or only counters and output buffers that change without any progress. */
const IGNORES_ARGUMENTS = numbersOf(
  'getpid',
  'getppid',
  'gettid',
  'getpgrp',
  'getuid',
  'geteuid',
  'getgid',
  'getegid',
  'sched_yield',
  'fork',
  'vfork',
  'rt_sigreturn',
  'inotify_rm_watch',
  'gettimeofday',
  'clock_gettime',
  'time',
  'times',
  'getrusage',
  'getitimer',
  'timer_gettime',
  'timerfd_gettime',
);

/** Calls with one argument. For all other calls, the signature covers the first three. */
const ONE_ARGUMENT = numbersOf(
  'close',
  'dup',
  'alarm',
  'pipe',
  'unlink',
  'rmdir',
  'chdir',
  'fsync',
  'fdatasync',
  'getpgid',
  'getsid',
  'exit',
  'exit_group',
  'epoll_create',
  'epoll_create1',
);

/** Calls that advance the file offset, which is then part of their signature. */
const ADVANCES_OFFSET = numbersOf('read', 'readv', 'write', 'writev');

/** The first calls of a streak are only counted, so that ordinary programs do not pay for signatures. */
const LEARNING_STARTS = 1_000;
/** Until a streak has this many calls, new signatures count as part of the loop. */
const LEARNING_ENDS = 2_000;
/** The maximum number of distinct signatures in a loop. */
const MAX_SIGNATURES = 64;

/** The extra time per call when learning ends. It doubles every `CALLS_PER_DOUBLING` calls. */
const FIRST_DELAY: Nanos = 1_000;
const CALLS_PER_DOUBLING = 1_000;
const MAX_DOUBLINGS = 11;
/**
 * Threads that use futexes may be making progress in memory, which no call shows. This lower cap keeps their virtual time from
 * outrunning real time.
 */
const MAX_DOUBLINGS_WITH_FUTEXES = 4;

/** A gap between two calls that exceeds this, plus twice the current delay, means that the machine was idle. */
const IDLE_GAP: Nanos = 200_000;

/** The number of bytes hashed behind each pointer argument. */
const HASHED_BYTES = 64;
/** Smaller arguments are not treated as pointers. */
const MIN_ADDRESS = 0x1_0000;

/**
 * Fast-forwards a machine whose programs only poll, by adding virtual time to each system call. Polling costs far more real time than virtual
 * time. Programs that make progress must keep their pace, or their timeouts would expire too early.
 *
 * A *streak* is a sequence of calls without progress. It ends when the machine is idle or a call returns I/O events. Once learning has started,
 * it also ends when a socket transfers data, and once learning has ended, at any call with a new signature (a hash of its arguments and data).
 *
 * Example: a program calls `access("/ready")` and `sched_yield()` in a loop until 5 s have passed.
 *
 * | calls        | phase    | extra time per call                     |
 * |--------------|----------|-----------------------------------------|
 * | 1 to 1,000   | counting | none                                    |
 * | up to 2,000  | learning | none; the two signatures are recorded   |
 * | from 2,000   | skipping | 1 µs, and twice that every 1,000 calls  |
 * | from 13,000  | skipping | 2,048 µs, the maximum                   |
 *
 * The loop ends after about 14,500 calls instead of millions. If the program checked a different path each time, it would exceed
 * `MAX_SIGNATURES` while learning, and the streak would start over.
 */
export class Repetition {
  /** The length of the current streak. */
  private streak = 0;
  private lastCallAt: Nanos = 0;
  private maxDoublings = MAX_DOUBLINGS;
  private readonly signatures = new Set<number>();

  /** Extends or ends the streak after a call's handler has run. */
  count(thread: Thread, outcome: Outcome, now: Nanos): void {
    const wasIdle = now - this.lastCallAt > IDLE_GAP + 2 * this.perCall;
    this.lastCallAt = now;
    if (wasIdle || hasEvents(thread.call, outcome)) this.streak = 0;
    if (++this.streak <= LEARNING_STARTS) return;
    if (this.streak === LEARNING_STARTS + 1) this.startLearning();
    if (thread.call === CALL.futex) this.maxDoublings = MAX_DOUBLINGS_WITH_FUTEXES;
    if (transfersData(thread, outcome) || !this.fitsLoop(signatureOf(thread))) this.streak = 0;
  }

  /** Ends the streak. */
  reset(): void {
    this.streak = 0;
  }

  /** The virtual time to add to the next call. */
  get perCall(): Nanos {
    const skipped = this.streak - LEARNING_ENDS;
    if (skipped < 0) return 0;
    return FIRST_DELAY << Math.min(this.maxDoublings, Math.floor(skipped / CALLS_PER_DOUBLING));
  }

  private startLearning(): void {
    this.signatures.clear();
    this.maxDoublings = MAX_DOUBLINGS;
  }

  /** Records a signature, and returns whether it is known or may still be learned. */
  private fitsLoop(signature: number): boolean {
    const { signatures } = this;
    if (signatures.has(signature)) return true;
    signatures.add(signature);
    return this.streak <= LEARNING_ENDS && signatures.size <= MAX_SIGNATURES;
  }
}

/** Whether a call succeeded with a positive result on a socket. That counts as progress even if the bytes repeat. */
function transfersData(thread: Thread, outcome: Outcome): boolean {
  if (typeof outcome !== 'number' || outcome <= 0) return false;
  const description = thread.process.table.get(thread.int(0));
  return description instanceof StreamDescription || description instanceof DatagramDescription;
}

/** Hashes a call's number, its arguments and the data that they point to. */
function signatureOf(thread: Thread): number {
  const { call, process } = thread;
  if (IGNORES_ARGUMENTS.has(call)) return call;
  let hash = call;
  for (const i of ONE_ARGUMENT.has(call) ? [0] : [0, 1, 2]) {
    const address = thread.argument(i);
    hash = mix(hash, address);
    // The third argument is a size or an output buffer.
    if (i === 2 || address < MIN_ADDRESS) continue;
    for (const byte of thread.read(address, HASHED_BYTES)) hash = mix(hash, byte);
  }
  const isFile = ADVANCES_OFFSET.has(call) && process.table.get(thread.int(0)) === undefined;
  return isFile ? mix(hash, fileOffsetOf(thread)) : hash;
}

/** The offset of the file that the call reads or writes, or 0 if the descriptor is not open. */
function fileOffsetOf(thread: Thread): number {
  try {
    return outside(() => openState(thread, thread.int(0)).position);
  } catch {
    return 0;
  }
}

/** One step of the FNV-1a hash (Fowler, Noll and Vo 1991). */
function mix(hash: number, value: number): number {
  return Math.imul(hash ^ value, 0x0100_0193);
}
