import { readdirSync, readFileSync } from 'node:fs';
import { processStat } from '../../../core/runtime/process-stat.ts';

/** Time to wait for a process to stop. After a timeout, the next scan retries. */
const STOP_TIMEOUT_MS = 100;

const STOPPED_STATES = 'TtXZ';

/** The bit of SIGSTOP (19) in a signal mask. */
const SIGSTOP_BIT = 1n << 18n;

const sleepCell = new Int32Array(new SharedArrayBuffer(4));

/**
 * Stops all threads of a process, calls `body` with their program counters, and resumes the process unless it was
 * already stopped. `frozen` means that its cgroup is frozen, so no signal is needed. The call is synchronous, so no
 * fault can pause or resume the process in between. Returns false, without calling `body`, if the process has exited or
 * does not stop in time.
 */
export function whileStopped(
  pid: number,
  frozen: boolean,
  body: (programCounters: readonly number[]) => void,
): boolean {
  if (frozen) return withProgramCounters(pid, body);
  if (isBeingStopped(pid)) return waitUntilStopped(pid) && withProgramCounters(pid, body);
  try {
    process.kill(pid, 'SIGSTOP');
  } catch {
    return false;
  }
  try {
    return waitUntilStopped(pid) && withProgramCounters(pid, body);
  } finally {
    try {
      process.kill(pid, 'SIGCONT');
    } catch {
      // The process has exited.
    }
  }
}

/** Waits until all threads have stopped. Returns false on timeout. */
function waitUntilStopped(pid: number): boolean {
  const deadline = Date.now() + STOP_TIMEOUT_MS;
  while (!statesOf(pid).every((state) => STOPPED_STATES.includes(state))) {
    if (Date.now() > deadline) return false;
    Atomics.wait(sleepCell, 0, 0, 0.2);
  }
  return true;
}

/** Whether the process is already stopped or has a pending SIGSTOP. */
function isBeingStopped(pid: number): boolean {
  const pending = /^ShdPnd:\s*([0-9a-f]+)$/m.exec(readIfExists(`/proc/${pid}/status`) ?? '');
  return (
    (pending !== null && (BigInt(`0x${pending[1]}`) & SIGSTOP_BIT) !== 0n) ||
    statesOf(pid).some((state) => 'Tt'.includes(state))
  );
}

function withProgramCounters(pid: number, body: (programCounters: readonly number[]) => void): boolean {
  const counters = threadsOf(pid).map((thread) => programCounter(pid, thread));
  if (counters.length === 0 || counters.includes(null)) return false;
  body(counters as number[]);
  return true;
}

function threadsOf(pid: number): string[] {
  try {
    return readdirSync(`/proc/${pid}/task`);
  } catch {
    return [];
  }
}

/** Returns each thread's state (proc(5)): T is stopped by a signal, t is stopped by a tracer, Z and X are dead. */
function statesOf(pid: number): string[] {
  return threadsOf(pid).flatMap((thread) => processStat(`${pid}/task/${thread}`)?.state ?? []);
}

/** Reads a thread's program counter, the last field of its `syscall` file (proc(5)). Returns null if it is running. */
function programCounter(pid: number, thread: string): number | null {
  const text = readIfExists(`/proc/${pid}/task/${thread}/syscall`);
  if (text === null) return 0;
  return text.startsWith('running') ? null : Number(text.trim().split(' ').at(-1));
}

function readIfExists(path: string): string | null {
  try {
    return readFileSync(path, 'latin1');
  } catch {
    return null;
  }
}
