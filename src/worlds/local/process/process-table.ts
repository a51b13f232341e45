import { readdirSync, readFileSync, readlinkSync, statSync } from 'node:fs';
import { processStat } from '../../../core/runtime/process-stat.ts';

/** Lists the processes whose environment contains the entry `mark`. Only root can see all processes. */
export function processesMarked(mark: string): number[] {
  return processes().filter((pid) => read(`/proc/${pid}/environ`)?.split('\0').includes(mark));
}

/**
 * Lists the processes in the network namespace at this path, or none if it does not exist. Excludes this process, which
 * may enter the namespace briefly.
 */
export function processesInNetwork(namespace: string): number[] {
  const inode = statSync(namespace, { throwIfNoEntry: false })?.ino;
  return processes().filter((pid) => pid !== process.pid && networkOf(pid) === `net:[${inode}]`);
}

/** Returns the processes whose parent is neither among them nor this process. */
export function orphansAmong(pids: readonly number[]): number[] {
  return pids.filter((pid) => ![...pids, process.pid].includes(processStat(pid)?.parent ?? process.pid));
}

/** Returns `root` and its descendants among these processes, or nothing if `root` is not among them. */
export function treeAmong(pids: readonly number[], root: number | undefined): number[] {
  const parents = pids.map((pid) => processStat(pid)?.parent);
  const tree = pids.filter((pid) => pid === root);
  for (const parent of tree) tree.push(...pids.filter((_, i) => parents[i] === parent));
  return tree;
}

function processes(): number[] {
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .map(Number);
}

/** Returns a link target such as `net:[4026531840]`, or undefined if the process has exited. */
function networkOf(pid: number): string | undefined {
  try {
    return readlinkSync(`/proc/${pid}/ns/net`);
  } catch {
    return undefined;
  }
}

/** Returns a process's CPU time in seconds and resident memory in bytes, or null if it has exited. */
export function usageOf(pid: number): { readonly cpu: number; readonly memory: number } | null {
  const stat = processStat(pid);
  // Assumes 4 KiB pages.
  return stat && { cpu: stat.cpu / 1_000, memory: stat.residentPages * 4096 };
}

/**
 * Describes a process, as in `etcd (7312)`, noting uninterruptible sleep. Returns null if it has exited or is a zombie.
 */
export function describeProcess(pid: number): string | null {
  const { name, state } = processStat(pid) ?? {};
  if (state === undefined || state === 'Z' || state === 'X') return null;
  return `${name} (${pid})${state === 'D' ? ', which waits for the kernel' : ''}`;
}

function read(file: string): string | undefined {
  try {
    return readFileSync(file, 'latin1');
  } catch {
    return undefined;
  }
}
