import { readdirSync, readlinkSync } from 'node:fs';
import { basename } from 'node:path';
import { isProcessBusy, type ProcessStat, processStat } from '../runtime/process-stat.ts';

/** Returns this thread's TID, or 0 if there is no /proc. */
export function currentThreadId(): number {
  try {
    return Number(basename(readlinkSync('/proc/thread-self')));
  } catch {
    return 0;
  }
}

/** Returns the CPU time (ms) of a thread of this process. Without /proc, returns the CPU time of the whole process. */
export function threadCpuTime(thread: number): number {
  const task = processStat(`self/task/${thread}`);
  if (task !== null) return task.cpu;
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}

/** Whether the thread or any descendant of this process is running or waiting for a disk. Without /proc, assumes so. */
export function isThreadOrChildBusy(thread: number): boolean {
  const self = processStat(`self/task/${thread}`);
  if (self === null || isProcessBusy(self)) return true;
  const tasks = allProcesses();
  return [...tasks].some(
    ([id, task]) => isProcessBusy(task) && id !== process.pid && isDescendant(id, tasks),
  );
}

/** Returns the CPU time (ms) of this process and its descendants, or 0 without /proc. */
export function processTreeCpuTime(): number {
  if (processStat('self') === null) return 0;
  const tasks = allProcesses();
  return [...tasks]
    .filter(([id]) => isDescendant(id, tasks))
    .reduce((sum, [, { cpu, childrenCpu }]) => sum + cpu + childrenCpu, 0);
}

function allProcesses(): Map<number, ProcessStat> {
  const tasks = new Map<number, ProcessStat>();
  for (const name of readdirSync('/proc')) {
    const task = /^\d+$/.test(name) ? processStat(name) : null;
    if (task !== null) tasks.set(Number(name), task);
  }
  return tasks;
}

function isDescendant(id: number, tasks: ReadonlyMap<number, ProcessStat>): boolean {
  for (let at: number | undefined = id; at !== undefined && at > 1; at = tasks.get(at)?.parent)
    if (at === process.pid) return true;
  return false;
}
