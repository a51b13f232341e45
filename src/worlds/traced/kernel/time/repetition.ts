import { outside } from '../../../../core/determinism/thread-state.ts';
import type { Nanos } from '../../../../core/world/nanos.ts';
import { DatagramDescription } from '../../descriptors/datagrams.ts';
import { StreamDescription } from '../../descriptors/stream.ts';
import { openState } from '../../disk/open-state.ts';
import { CALL, numbersOf } from '../../trace/calls.ts';
import type { Outcome, Thread } from '../kernel.ts';
import { hasEvents } from './busy-time.ts';

/** Calls without arguments, or whose arguments change without any work: numbers that the kernel counts up, and memory for the time. */
const ALIKE = numbersOf(
  ...(['getpid', 'getppid', 'gettid', 'getpgrp', 'getuid', 'geteuid', 'getgid', 'getegid'] as const),
  ...(['sched_yield', 'fork', 'vfork', 'rt_sigreturn', 'inotify_rm_watch'] as const),
  ...(['gettimeofday', 'clock_gettime', 'time', 'times', 'getrusage'] as const),
  ...(['getitimer', 'timer_gettime', 'timerfd_gettime'] as const),
);

/** Calls with one argument. Others are taken to have three. */
const WITH_ONE = numbersOf(
  ...(['close', 'dup', 'alarm', 'pipe', 'unlink', 'rmdir', 'chdir', 'fsync', 'fdatasync'] as const),
  ...(['getpgid', 'getsid', 'exit', 'exit_group', 'epoll_create', 'epoll_create1'] as const),
);

/** Calls that move on in an open file. */
const IN_FILES = numbersOf('read', 'readv', 'write', 'writev');

/** The first calls after one that was new are not looked at, so that programs that work have no cost from this. From the next ones it learns what is repeated. */
const UNSEEN = 1_000;
const LEARNT = 2_000;
/** A loop has at most so many different calls. */
const MAX_DIFFERENT = 64;

/** Then each call takes a microsecond longer. With each further `DOUBLES_AFTER` that doubles, at most `DOUBLED` times. */
const STEP: Nanos = 1_000;
const DOUBLES_AFTER = 1_000;
const DOUBLED = 11;
/** Fewer times where threads wake each other: they may get on with work in their memory, which no call shows. So time passes no faster for them than in real life. */
const DOUBLED_WITH_THREADS = 4;

/** The programs of a machine have paused when none has made a call for so long (ns), besides what calls take longer. */
const PAUSE: Nanos = 200_000;

/** Of what an argument points to, so many bytes are compared. */
const COMPARED = 64;
const FIRST_ADDRESS = 0x1_0000;

/**
 * How much longer the calls of a machine take whose programs do nothing but repeat themselves: thousands of calls without a pause and without an event, none of which is new by its
 * arguments and data. Such programs wait for a time, or for a signal, and each of their calls costs far more real time than virtual time. Programs that get on with their work
 * make calls that are new, and keep their pace: else their time-outs would expire too early.
 */
export class Repetition {
  /** Calls since the last one that was new, or the last pause. */
  private calls = 0;
  private last: Nanos = 0;
  private mostDoubled = DOUBLED;
  private readonly known = new Set<number>();

  /** Counts a call that a thread has made. */
  count(thread: Thread, outcome: Outcome, now: Nanos): void {
    const isPause = now - this.last > PAUSE + 2 * this.perCall;
    this.last = now;
    if (isPause || hasEvents(thread.call, outcome)) this.calls = 0;
    if (++this.calls <= UNSEEN) return;
    if (this.calls === UNSEEN + 1) {
      this.known.clear();
      this.mostDoubled = DOUBLED;
    }
    if (thread.call === CALL.futex) this.mostDoubled = DOUBLED_WITH_THREADS;
    if (movesBytes(thread, outcome) || !this.knows(signatureOf(thread))) this.calls = 0;
  }

  get perCall(): Nanos {
    const more = this.calls - LEARNT;
    return more < 0 ? 0 : STEP << Math.min(this.mostDoubled, Math.floor(more / DOUBLES_AFTER));
  }

  private knows(call: number): boolean {
    const { known } = this;
    if (known.has(call)) return true;
    known.add(call);
    return this.calls <= LEARNT && known.size <= MAX_DIFFERENT;
  }
}

/** Whether it has read from a socket of the network or written to one: that is work, even if the bytes are the same as before. */
function movesBytes(thread: Thread, outcome: Outcome): boolean {
  if (typeof outcome !== 'number' || outcome <= 0) return false;
  const description = thread.process.table.get(thread.int(0));
  return description instanceof StreamDescription || description instanceof DatagramDescription;
}

/** A number that is the same for calls with the same arguments and data. */
function signatureOf(thread: Thread): number {
  const { call, process } = thread;
  if (ALIKE.has(call)) return call;
  let hash = call;
  for (const i of WITH_ONE.has(call) ? [0] : [0, 1, 2]) {
    const address = thread.argument(i);
    hash = mix(hash, address);
    // The third argument is a size, or a place for results.
    if (i === 2 || address < FIRST_ADDRESS) continue;
    for (const byte of thread.read(address, COMPARED)) hash = mix(hash, byte);
  }
  const isFile = IN_FILES.has(call) && process.table.get(thread.int(0)) === undefined;
  return isFile ? mix(hash, placeIn(thread)) : hash;
}

/** Where the thread is in the file that it reads or writes; 0: it has none open. */
function placeIn(thread: Thread): number {
  try {
    return outside(() => openState(thread, thread.int(0)).position);
  } catch {
    return 0;
  }
}

/** Fowler, Noll and Vo 1991 (FNV-1a). */
function mix(hash: number, value: number): number {
  return Math.imul(hash ^ value, 0x0100_0193);
}
