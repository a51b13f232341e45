import { readFileSync } from 'node:fs';

/** Times in /proc are in ticks of 10 ms on every Linux that Node.js runs on. */
const TICK = 10;

/** The fields of /proc/PID/stat that Momus uses (proc(5)). */
export interface ProcessStat {
  readonly name: string;
  /** `R` running, `S` sleeping, `D` waiting for the kernel, `T` stopped by a signal, `t` by a tracer, `Z` and `X` dead. */
  readonly state: string;
  readonly parent: number;
  readonly flags: number;
  /** CPU time in ms, of the process itself and of the children that it has waited for. */
  readonly cpu: number;
  readonly childrenCpu: number;
  /** Start time, in ticks since boot. */
  readonly started: string;
  readonly residentPages: number;
}

/** Reads the status of a process, or of a thread as `PID/task/TID`. Returns null if it is gone, or if there is no /proc. */
export function processStat(id: number | string): ProcessStat | null {
  let text: string;
  try {
    text = readFileSync(`/proc/${id}/stat`, 'latin1');
  } catch {
    return null;
  }
  // The name may contain any character, including parentheses.
  const end = text.lastIndexOf(')');
  if (end < 0) return null;
  const fields = text.slice(end + 2).split(' ');
  const field = (number: number) => fields[number - 3]!;
  const time = (first: number) => (Number(field(first)) + Number(field(first + 1))) * TICK;
  return {
    name: text.slice(text.indexOf('(') + 1, end),
    state: field(3),
    parent: Number(field(4)),
    flags: Number(field(9)),
    cpu: time(14),
    childrenCpu: time(16),
    started: field(22),
    residentPages: Number(field(24)),
  };
}

/** Whether a process is running, or waiting only for a CPU or a disk. */
export function isProcessBusy(stat: ProcessStat | null): boolean {
  return stat?.state === 'R' || stat?.state === 'D';
}
