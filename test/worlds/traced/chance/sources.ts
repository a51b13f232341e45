import type { CallName } from '../../../../src/worlds/traced/trace/calls.ts';
import type { SourceOfChance } from '../../../../src/worlds/traced/trace/launch.ts';

/** A system call is open where the real kernel answers it, the schedule where the seed does not draw it. */
export type Opened = SourceOfChance | CallName | 'schedule';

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
    name: 'clocks that are read in memory (vDSO)',
    closed: 'routines that read the clock of the simulated machine stand in for those of the kernel',
    // The kernel's routines read the time-stamp counter.
    proof: differs(['clocks in memory', 'clock_gettime', 'processor'], 'memory clock'),
  },
  {
    name: 'clocks that are asked by system calls',
    closed: 'they show the same clock',
    proof: differs(['clock_gettime'], 'clock'),
  },
  {
    name: 'processor time',
    closed: 'counted from what the seed draws between two system calls',
    proof: differs(['clock_gettime'], 'processor time'),
  },
  {
    name: 'memory in use',
    closed: 'always the same',
    proof: ofMachine(['getrusage'], 'usage'),
  },
  {
    name: 'time-stamp counter (`rdtsc`, `rdtscp`; `cntvct_el0`)',
    closed: 'the instruction stops its thread, and is answered from the clock',
    proof: differs(['processor'], 'ticks', 'more ticks'),
  },
  {
    name: 'random numbers of the processor (`rdrand`, `rdseed`; `rndr`)',
    closed: 'the instruction stops its thread where a program file holds it, and the seed draws the number',
    proof: differs(['processor'], 'drawn'),
  },
  {
    name: 'keys with which arm64 signs the addresses on a stack',
    closed: 'switched off for each program',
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
    name: 'random bytes that a new program finds (`AT_RANDOM`)',
    closed: 'drawn from the seed before its first instruction',
    proof: differs(['stack'], 'AT_RANDOM'),
  },
  {
    name: 'addresses (ASLR), and what lies in memory that nobody has written',
    closed: 'switched off for each program (`personality`), which can not switch it on again',
    proof: differs(['addresses'], 'addresses', 'leftovers'),
  },
  {
    name: 'numbers of processes and threads',
    closed: 'each machine counts its own',
    proof: differs(['getpid'], 'process'),
  },
  {
    name: 'order of threads',
    closed: 'one runs at a time, and the seed draws which and for how long',
    proof: differs(['schedule'], 'threads'),
  },
  {
    name: 'moment at which a signal comes',
    closed: 'sent by the simulated machine, at its time, between two system calls',
    proof: differs(['schedule'], 'signals'),
  },
  {
    name: 'inodes and times of files',
    closed: 'numbers in the order in which programs see the files, times by the clock of the machine',
    proof: differs(['newfstatat'], 'inode', 'modified'),
  },
  {
    name: 'numbers of pipes and sockets in `/proc`',
    closed: 'numbers in the order in which programs see them',
    proof: differs(['readlink', 'readlinkat'], 'pipe'),
  },
  {
    name: 'order of the entries of a folder',
    closed: 'sorted by name, however many there are',
    proof: ofMachine(['getdents64'], 'folder'),
  },
  {
    name: 'room on the disk',
    closed: 'always the same',
    proof: ofMachine(['statfs'], 'room'),
  },
  {
    name: 'processors, memory, load, time since the start',
    closed: 'one core and 8 GB, up for 10,000 s',
    proof: ofMachine(['sysinfo'], 'sysinfo'),
  },
  {
    name: 'name of the host',
    closed: 'that of the node',
    proof: ofMachine(['uname'], 'host'),
  },
  {
    name: 'contents of `/proc` and `/sys`',
    closed: 'files that the simulated machine writes, and those of the kernel that stay the same',
    proof: differs(['openat'], '/proc/uptime', '/proc/self/stat', '/proc/sys/kernel/random/uuid'),
  },
  {
    name: 'environment of Momus, folder of the run',
    closed: 'programs get their own, and know their files by the paths of their machine',
    proof: 'they differ between the two runs that must be equal',
  },
  {
    name: 'umask, signal mask and open files of Momus',
    closed: 'all programs begin with the same',
    proof: 'a test can not change its own',
  },
  {
    name: 'the network',
    closed: 'messages travel in the simulator, which draws their delays from the seed',
    proof: 'nothing leads to the real one',
  },
  {
    name: 'model of the processor, and the core of a thread (`cpuid`, `rdpid`, `lsl`; `midr_el1`)',
    closed: 'not closed: another model may give another run; who asks the kernel for the core gets 0',
    proof: 'few processors can refuse these instructions',
  },
  {
    name: 'which parts of a file the real machine has in memory (`mincore`)',
    closed: 'not closed',
    proof: 'it depends on what else runs there',
  },
  {
    name: 'how many processes a user may have, how much memory a process may lock (`ulimit`)',
    closed: 'not closed: those of your machine; other limits are the same everywhere',
    proof: 'the real kernel enforces them',
  },
];
