import type { Stats } from 'node:fs';
import { numbersOf } from '../trace/calls.ts';
import type { PlainCalls } from '../trace/plain-calls.ts';

/** A descriptor of a regular file that is open for writing. The size and the times in `stats` may be stale. */
export interface WrittenFile {
  readonly stats: Stats;
  readonly flags: number;
}

/** Frequent calls that neither close nor replace a descriptor, and do not change its flags. */
const KEEPS_DESCRIPTORS = numbersOf(
  ...(['pwrite64', 'pwritev', 'write', 'writev', 'fsync', 'fdatasync', 'lseek', 'fstat'] as const),
  ...(['read', 'recvfrom', 'sendto', 'epoll_wait', 'epoll_pwait', 'poll', 'ppoll'] as const),
  ...(['futex', 'nanosleep', 'clock_nanosleep', 'sched_yield'] as const),
);

/**
 * Caches the descriptors that a machine's latest writer has used, so that further writes and syncs need no lookup in /proc. Entries
 * stay valid in a snapshot, which preserves inodes and flags.
 */
export class WrittenFiles {
  private readonly plainCalls: PlainCalls;
  private readonly files = new Map<number, WrittenFile>();
  private process: object | null = null;

  constructor(plainCalls: PlainCalls) {
    this.plainCalls = plainCalls;
  }

  /** Call this before the handler of every system call of the machine. */
  beforeCall(call: number): void {
    // The fast path closes files without a ptrace stop.
    if (this.plainCalls.wasUsed() || !KEEPS_DESCRIPTORS.has(call)) this.process = null;
  }

  get(process: object, fd: number): WrittenFile | undefined {
    return process === this.process ? this.files.get(fd) : undefined;
  }

  set(process: object, fd: number, file: WrittenFile): void {
    if (process !== this.process) this.files.clear();
    this.process = process;
    this.files.set(fd, file);
  }
}
