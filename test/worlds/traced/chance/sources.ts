import type { CallName } from '../../../../src/worlds/traced/trace/calls.ts';
import type { NondeterminismSource } from '../../../../src/worlds/traced/trace/launch.ts';

/** A system call is open where the real kernel answers it, the schedule where the seed does not draw it. */
export type Opened = NondeterminismSource | CallName | 'schedule';

/** Something that could differ from run to run, or from one real machine to another. */
export interface Source {
  readonly name: string;
  /** How the virtual world closes it. */
  readonly closed: string;
  /** How the test opens it; or the reason why it can't. */
  readonly proof: Opening | string;
}

export interface Opening {
  readonly open: readonly Opened[];
  /** Those that `chance.c` prints and that must then differ. */
  readonly lines: readonly string[];
  /** They differ between real machines, and not from run to run. */
  readonly isOfMachine: boolean;
}

const differs = (open: readonly Opened[], ...lines: readonly string[]): Opening => ({
  ...{ open, lines, isOfMachine: false },
});

const ofMachine = (open: readonly Opened[], ...lines: readonly string[]): Opening => ({
  ...{ open, lines, isOfMachine: true },
});

export const SOURCES: readonly Source[] = [
  {
    name: 'clock reads through the vDSO',
    closed: 'the vDSO is patched to read the virtual clock',
    // The kernel's routines read the time-stamp counter.
    proof: differs(['clocks in memory', 'clock_gettime', 'processor'], 'memory clock'),
  },
  {
    name: 'clock reads through system calls',
    closed: 'emulated with the same virtual clock',
    proof: differs(['clock_gettime'], 'clock'),
  },
  {
    name: 'CPU time',
    closed: 'the sum of the durations that the seed draws between system calls',
    proof: differs(['clock_gettime'], 'processor time'),
  },
  {
    name: 'memory usage',
    closed: 'constant',
    proof: ofMachine(['getrusage'], 'usage'),
  },
  {
    name: 'time-stamp counter (`rdtsc`, `rdtscp`; `cntvct_el0`)',
    closed: 'the instruction traps and is emulated with the virtual clock',
    proof: differs(['processor'], 'ticks', 'more ticks'),
  },
  {
    name: 'hardware random numbers (`rdrand`, `rdseed`; `rndr`)',
    closed: 'replaced by a trap in executables and libraries, and drawn from the seed',
    proof: differs(['processor'], 'drawn'),
  },
  {
    name: 'pointer authentication keys on arm64',
    closed: 'disabled for every program',
    proof: differs(['processor'], 'signed'),
  },
  {
    name: '`getrandom`',
    closed: 'drawn from the seed',
    proof: differs(['getrandom'], 'getrandom'),
  },
  {
    name: '`/dev/urandom`, `/dev/random`',
    closed: 'drawn from the seed',
    proof: differs(['openat'], 'urandom'),
  },
  {
    name: 'random bytes in the auxiliary vector (`AT_RANDOM`)',
    closed: 'drawn from the seed before the first instruction',
    proof: differs(['stack'], 'AT_RANDOM'),
  },
  {
    name: 'addresses (ASLR) and uninitialized memory',
    closed: 'ASLR is disabled with `personality`, and a program cannot enable it again',
    proof: differs(['addresses'], 'addresses', 'leftovers'),
  },
  {
    name: 'process and thread IDs',
    closed: 'each host assigns its own',
    proof: differs(['getpid'], 'process'),
  },
  {
    name: 'thread scheduling',
    closed: 'one thread runs at a time; the seed decides which one and for how long',
    proof: differs(['schedule'], 'threads'),
  },
  {
    name: 'signal timing',
    closed: 'the emulated kernel sends signals at a virtual time, between system calls',
    proof: differs(['schedule'], 'signals'),
  },
  {
    name: 'inode numbers and file times',
    closed: 'inodes are numbered in the order of first use; times come from the virtual clock',
    proof: differs(['newfstatat'], 'inode', 'modified'),
  },
  {
    name: 'pipe and socket numbers in `/proc`',
    closed: 'numbered in the order of first use',
    proof: differs(['readlink', 'readlinkat'], 'pipe'),
  },
  {
    name: 'order of directory entries',
    closed: 'sorted by name',
    proof: ofMachine(['getdents64'], 'folder'),
  },
  {
    name: 'free disk space',
    closed: 'constant',
    proof: ofMachine(['statfs'], 'room'),
  },
  {
    name: 'CPU count, memory size, load and uptime',
    closed: 'one core, 8 GB, and an uptime of 10,000 s at the start',
    proof: ofMachine(['sysinfo'], 'sysinfo'),
  },
  {
    name: 'host name',
    closed: 'the name of the node',
    proof: ofMachine(['uname'], 'host'),
  },
  {
    name: 'contents of `/proc` and `/sys`',
    closed: 'generated, except for kernel files that never change',
    proof: differs(['openat'], '/proc/uptime', '/proc/self/stat', '/proc/sys/kernel/random/uuid'),
  },
  {
    name: 'environment of Momus, directory of the run',
    closed: 'programs get their own environment and see only the paths of their host',
    proof: 'they differ between the two runs that must match',
  },
  {
    name: 'umask, signal mask and open files of Momus',
    closed: 'reset for every program',
    proof: 'not tested: a test cannot change its own',
  },
  {
    name: 'the network',
    closed: 'simulated, with delays drawn from the seed',
    proof: 'no path leads to the real network',
  },
  {
    name: 'CPU model and current core (`cpuid`, `rdpid`, `lsl`; `midr_el1`)',
    closed:
      'not closed: `cpuid` is [emulated at startup where it can fault](../docs/platforms-and-limits.md#replay-on-another-machine); `getcpu` returns core 0',
    proof: 'few CPUs can trap these instructions',
  },
  {
    name: 'page cache residency (`mincore`)',
    closed: 'not closed',
    proof: 'it depends on other processes of the real machine',
  },
  {
    name: 'limits on processes and locked memory (`ulimit`)',
    closed: 'not closed: inherited from the real machine; other limits are fixed',
    proof: 'the real kernel enforces them',
  },
];
