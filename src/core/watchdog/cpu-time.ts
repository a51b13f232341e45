import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { basename } from 'node:path';

/** Times stand in /proc in hundredths of a second. */
const TICK = 10;

/** State of a process or a thread, from /proc. */
interface Task {
  readonly parent: number;
  /** Whether it runs, or waits for a processor or a disk, and for nothing else. */
  readonly isAtWork: boolean;
  /** Processor time that it has used, ms. */
  readonly used: number;
}

/** The number by which the operating system knows this thread; 0 where there is no /proc. */
export function threadNumber(): number {
  try {
    return Number(basename(readlinkSync('/proc/thread-self')));
  } catch {
    return 0;
  }
}

/** Processor time that a thread of this process has used, ms; that of the whole process where there is no /proc. */
export function usedByThread(thread: number): number {
  const task = taskAt(`/proc/self/task/${thread}/stat`);
  if (task !== null) return task.used;
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}

/** Whether a thread of this process is at work, or any process that descends from this one. Where there is no /proc nobody can say. */
export function isAnyAtWork(thread: number): boolean {
  const own = taskAt(`/proc/self/task/${thread}/stat`);
  if (own === null || own.isAtWork) return true;
  const tasks = new Map<number, Task>();
  for (const name of readdirSync('/proc')) {
    const task = /^\d+$/.test(name) ? taskAt(`/proc/${name}/stat`) : null;
    if (task !== null) tasks.set(Number(name), task);
  }
  return [...tasks].some(([id, { isAtWork }]) => isAtWork && id !== process.pid && descends(id, tasks));
}

function descends(id: number, tasks: ReadonlyMap<number, Task>): boolean {
  for (let at: number | undefined = id; at !== undefined && at > 1; at = tasks.get(at)?.parent)
    if (at === process.pid) return true;
  return false;
}

function taskAt(path: string): Task | null {
  try {
    const text = readFileSync(path, 'latin1');
    // The name before may hold anything.
    const fields = text.slice(text.lastIndexOf(')') + 2).split(' ');
    return {
      parent: Number(fields[1]),
      isAtWork: fields[0] === 'R' || fields[0] === 'D',
      used: (Number(fields[11]) + Number(fields[12])) * TICK,
    };
  } catch {
    return null;
  }
}
