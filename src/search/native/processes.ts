// Reads the processes of the sandbox from its own /proc.
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';

/** The unit of CPU times in /proc, in ms. */
const TICK = 10;

/** The living processes, except the sandbox's first process. */
export function allProcesses(): number[] {
  return readdirSync('/proc')
    .map(Number)
    .filter((pid) => pid > 1 && !'ZX'.includes(statOf(pid)[0] ?? 'X'));
}

/** The processes of a node: those in its process groups, and those that have left the group but work in its directory. */
export function processesOf(groups: ReadonlySet<number>, directory: string): number[] {
  const worksThere = (pid: number) =>
    `${orElse('', () => readlinkSync(`/proc/${pid}/cwd`))}/`.startsWith(`${directory}/`);
  return allProcesses().filter((pid) => groups.has(Number(statOf(pid)[2])) || worksThere(pid));
}

/** Signals the processes that still exist. */
export function signalAll(pids: readonly number[], signal: NodeJS.Signals): void {
  for (const pid of pids) orElse(true, () => process.kill(pid, signal));
}

/** The CPU time of this process and of all that have ended in the sandbox, in ms. */
export function cpuTime(): number {
  const ticks = [...statOf(process.pid).slice(11, 15), ...statOf(1).slice(13, 15)];
  return TICK * ticks.reduce((sum, field) => sum + Number(field), 0);
}

/** The memory of a process that no file backs, in bytes. */
export function memoryOf(pid: number): number {
  const status = orElse('', () => readFileSync(`/proc/${pid}/status`, 'utf8'));
  const sizes = [...status.matchAll(/^(?:RssAnon|RssShmem|VmSwap):\s*(\d+)/gm)];
  return 1_024 * sizes.reduce((sum, [, size]) => sum + Number(size), 0);
}

/** Whether a server listens on an address that is not its node's own, so that no second server can run beside it. */
export function hasSharedListener(): boolean {
  const table = ['tcp', 'tcp6'].map((name) => orElse('', () => readFileSync(`/proc/net/${name}`, 'utf8')));
  // All addresses, 127.0.0.1 or ::1, in the state LISTEN.
  return /^\s*\d+: (0+|[0F]*0100007F|0+1000000):\w+ \S+ 0A /m.test(table.join('\n'));
}

/** The fields of a process's `stat` file from its state on. Empty if the process has ended. */
function statOf(pid: number): string[] {
  const text = orElse('', () => readFileSync(`/proc/${pid}/stat`, 'utf8'));
  return text === '' ? [] : text.slice(text.lastIndexOf(')') + 2).split(' ');
}

/** A process may end at any moment. */
function orElse<T>(fallback: T, read: () => T): T {
  try {
    return read();
  } catch {
    return fallback;
  }
}
