import { readdirSync, readFileSync } from 'node:fs';
import { bindWaitpid } from '../core/runtime/libc.ts';
import { processStat } from '../core/runtime/process-stat.ts';

/**
 * The end of a virtual-time worker's command line. Real-time workers do not match, because they must undo their faults
 * and may not be killed.
 */
const WORKER_SUFFIX = '/worker-process/serve.js\0';

/** The flag in /proc/PID/stat of a process that is exiting. */
const PF_EXITING = 4;

const WNOHANG = 1;

/**
 * Kills the idle worker processes and waits for them, so that `time` includes their CPU time: the kernel adds a child's
 * CPU time to its parent's only when the parent waits for it. Node cannot wait for the children of a thread that has
 * ended, so this calls waitpid(2) itself.
 */
export function reapWorkers(): void {
  try {
    const workers = children().filter(isWorker);
    if (workers.length === 0) return;
    const waitpid = bindWaitpid();
    for (const pid of workers) process.kill(pid, 'SIGKILL');
    for (const pid of workers) waitpid(pid, 0, 0);
  } catch {
    // Without /proc or glibc the workers end by themselves, and only the accounting is incomplete.
  }
}

/**
 * Returns a function that waits for the children of terminated threads, which would otherwise remain zombies. It takes only those that
 * were zombies at its previous call too, since Node reaps the children of this thread at once. No other thread may have children.
 */
export function zombieReaper(): () => void {
  let earlier: number[] = [];
  return () => {
    try {
      const zombies = children().filter((pid) => processStat(pid)?.state === 'Z');
      for (const pid of zombies) if (earlier.includes(pid)) bindWaitpid()(pid, 0, WNOHANG);
      earlier = zombies;
    } catch {
      // Without /proc or glibc they remain until this process ends.
    }
  };
}

function children(): number[] {
  return readdirSync('/proc/self/task').flatMap((thread) =>
    (read(`/proc/self/task/${thread}/children`).match(/\d+/g) ?? []).map(Number),
  );
}

/** Whether a child is a worker. An exiting child has no command line, but is included because waiting for it is instant. */
function isWorker(pid: number): boolean {
  const flags = processStat(pid)?.flags ?? 0;
  return (flags & PF_EXITING) !== 0 || read(`/proc/${pid}/cmdline`).endsWith(WORKER_SUFFIX);
}

function read(path: string): string {
  try {
    return readFileSync(path, 'latin1');
  } catch {
    return '';
  }
}
