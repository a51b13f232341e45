import { statfsSync } from 'node:fs';
import { LIMITS, SCRATCH } from './isolate.ts';
import { allProcesses, memoryOf, signalAll } from './processes.ts';

/** How often the use of memory and disk is measured, in ms. */
const INTERVAL = 200;

/** The disk counts as full from this share on, because a server may remove a file after a failed write. */
const FULL = 7 / 8;

const gigabytes = (bytes: number): string => `${bytes / 2 ** 30} GB`;

/** Each time that a limit was reached. */
const breaches: string[] = [];

/** Kills all servers of the sandbox whenever they exceed its limits. */
export function watchLimits(): void {
  setInterval(() => enforceLimits(), INTERVAL).unref();
}

/** Returns a function that names the limit which was reached since this call, if any. A failure then says nothing about the server. */
export function limitsFromNow(): () => string | undefined {
  const before = breaches.length;
  return () => {
    if (shareOfDisk() > FULL) enforceLimits();
    return breaches[before];
  };
}

/** Counts a request that has timed out as a breach if the servers have grown large. Virtual time has no limits to repeat it in. */
export function checkRunaway(): void {
  enforceLimits(LIMITS.memory / 4);
}

/** The share of the tightest limit that the servers use now. */
export function shareOfLimits(): number {
  return Math.max(shareOfDisk(), memoryOfServers() / LIMITS.memory);
}

function shareOfDisk(): number {
  const { blocks, bfree } = statfsSync(SCRATCH);
  return 1 - bfree / blocks;
}

function servers(): number[] {
  return allProcesses().filter((pid) => pid !== process.pid);
}

function memoryOfServers(): number {
  return servers().reduce((sum, pid) => sum + memoryOf(pid), 0);
}

function enforceLimits(maxMemory = LIMITS.memory): void {
  if (memoryOfServers() > maxMemory) breaches.push(`${gigabytes(maxMemory)} of memory`);
  else if (shareOfDisk() > FULL) breaches.push(`${gigabytes(LIMITS.disk)} of files`);
  else return;
  signalAll(servers(), 'SIGKILL');
}
