import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { durationOf } from '../src/worlds/traced/kernel/time/clock.ts';
import { waitpid } from '../src/worlds/traced/trace/libc.ts';
import { adoptOrphans } from '../src/worlds/traced/trace/subreaper.ts';
import { checkedCall } from '../src/worlds/traced/trace/system-calls.ts';
import { __WALL } from '../src/worlds/traced/trace/tracee.ts';

export const ROOT = fileURLToPath(new URL('../../', import.meta.url));

/** How often the memory of all processes is added up, ms. */
export const MEMORY_POLL_INTERVAL = 200;

/** Means that Momus and all that it has started have used. */
export interface UsedByMomus {
  readonly code: number | null;
  readonly printed: string;
  /** CPU time, s. */
  readonly seconds: number;
  /** The most memory that all processes together had, MB. What several of them share counts once. */
  readonly mb: number;
}

/** Makes a project of a user's that has Momus and some of its packages. */
export function newProject(name: string, packages: readonly string[] = []): string {
  // Services know each other by the name of this folder, too: it must be the same for each run to find what the one before has kept.
  const folder = join(mkdtempSync(join(tmpdir(), 'momus-bench-')), name);
  mkdirSync(join(folder, 'node_modules'), { recursive: true });
  symlinkSync(ROOT, join(folder, 'node_modules/momus'));
  for (const one of packages) symlinkSync(join(ROOT, 'node_modules', one), join(folder, 'node_modules', one));
  return folder;
}

/** Runs the command line in a project, and removes that. */
export async function runMomus(folder: string, args: readonly string[]): Promise<UsedByMomus> {
  adoptOrphans();
  const before = ofChildren();
  const momus = spawn(process.execPath, [join(ROOT, 'bin/momus.mjs'), ...args], {
    ...{ cwd: folder, stdio: ['ignore', 'pipe', 'pipe'] },
  });
  let mb = 0;
  const look = setInterval(() => {
    mb = Math.max(mb, memoryOfDescendants());
  }, MEMORY_POLL_INTERVAL);
  const [printed, errors, [code]] = await Promise.all([
    text(momus.stdout!),
    text(momus.stderr!),
    once(momus, 'exit') as Promise<[number | null]>,
  ]);
  clearInterval(look);
  reapOrphans();
  rmSync(dirname(folder), { recursive: true });
  return { code, printed: `${printed}\n${errors}`, seconds: ofChildren() - before, mb: Math.round(mb) };
}

/** Fields of /proc/PID/stat behind the name, from the state on. */
export function statOf(pid: string): string[] {
  return readFileSync(`/proc/${pid}/stat`, 'latin1')
    .replace(/^.*\) /s, '')
    .split(' ');
}

/** CPU time of all processes that have ended and were waited for, s. */
export function ofChildren(): number {
  const RUSAGE_CHILDREN = -1;
  const usage = Buffer.allocUnsafeSlow(144);
  checkedCall('getrusage', RUSAGE_CHILDREN, usage);
  return (durationOf(usage, 1_000) + durationOf(usage.subarray(16), 1_000)) / 1e9;
}

/** Waits for the processes that end after their parent, so that their CPU time counts. */
export function reapOrphans(): void {
  while (waitpid(-1, 0, __WALL) > 0);
}

/** The memory of this process's descendants, in MB. Shared pages count once. */
export function memoryOfDescendants(): number {
  const parents = new Map<string, string>();
  for (const pid of readdirSync('/proc')) {
    if (!/^\d+$/.test(pid)) continue;
    try {
      parents.set(pid, statOf(pid)[1]!);
    } catch {
      // It has just ended.
    }
  }
  const isOurs = (pid: string | undefined): boolean =>
    pid !== undefined && (pid === String(process.pid) || isOurs(parents.get(pid)));
  let kb = 0;
  for (const [pid, parent] of parents)
    if (isOurs(parent)) {
      try {
        kb += Number(/^Pss: +(\d+)/m.exec(readFileSync(`/proc/${pid}/smaps_rollup`, 'utf8'))?.[1] ?? 0);
      } catch {
        // So has this one.
      }
    }
  return kb / 1e3;
}
