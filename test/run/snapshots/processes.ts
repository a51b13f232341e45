import { readdirSync, readFileSync } from 'node:fs';
import { expect, onTestFinished } from 'vitest';

/** The live processes that descend from one, with their states (proc(5)). */
export function descendantsOf(ancestor: number): { readonly pid: number; readonly state: string }[] {
  const all = readdirSync('/proc').flatMap((name) =>
    /^\d+$/.test(name) ? (statusOf(Number(name)) ?? []) : [],
  );
  const below = (pid: number): typeof all =>
    all.filter(({ parent }) => parent === pid).flatMap((child) => [child, ...below(child.pid)]);
  return below(ancestor);
}

export function statusOf(pid: number) {
  try {
    const [state, parent] = readFileSync(`/proc/${pid}/stat`, 'latin1')
      .replace(/^.*\) /s, '')
      .split(' ');
    return state === 'Z' ? null : { pid, state: state!, parent: Number(parent) };
  } catch {
    return null;
  }
}

/** Templates are stopped, and not traced. */
export function templatesOf(ancestor: number): number[] {
  return descendantsOf(ancestor).flatMap(({ pid, state }) => (state === 'T' ? [pid] : []));
}

/** The worker processes of this test file. Other files run in other threads of the same process, and have workers too. */
function ownWorkers(): number[] {
  const mark = `\0VITEST_POOL_ID=${process.env.VITEST_POOL_ID}\0`;
  const read = (pid: number, file: string) =>
    statusOf(pid)?.parent === process.pid ? `\0${readFileSync(`/proc/${pid}/${file}`, 'latin1')}` : '';
  return descendantsOf(process.pid).flatMap(({ pid }) => {
    try {
      return read(pid, 'cmdline').includes('/serve.js\0') && read(pid, 'environ').includes(mark) ? [pid] : [];
    } catch {
      return [];
    }
  });
}

export function ownTemplates(): number[] {
  return ownWorkers().flatMap(templatesOf);
}

/** A worker is replaced after some runs, and loses its snapshots. A test that expects snapshots must therefore begin with new workers. */
export async function endOwnWorkers(): Promise<void> {
  const workers = ownWorkers();
  for (const pid of workers) process.kill(pid, 'SIGKILL');
  await expect.poll(() => workers.filter((pid) => statusOf(pid) !== null)).toEqual([]);
}

/** Lets the workers of this test fall back to time zero when a snapshot fails. */
export function tolerateFallbacks(): void {
  process.env.MOMUS_FALLBACKS = '';
  onTestFinished(() => {
    process.env.MOMUS_FALLBACKS = 'fail';
    return endOwnWorkers();
  });
}
