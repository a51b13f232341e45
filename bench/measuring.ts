import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { processStat } from '../src/core/runtime/process-stat.ts';

/** One thing measured. */
export interface Measure {
  readonly what: string;
  readonly measured: string;
}

/** The words after `npm run bench -- checkers`: of the rows only those that contain one of them are measured. */
const WORDS = process.argv.slice(2).filter((word) => !word.startsWith('--corpus='));

export function isWanted(row: string): boolean {
  return WORDS.length === 0 || WORDS.some((word) => row.includes(word));
}

/** CPU time in seconds, because other processes may be at work on the machine. */
export async function cpuSeconds(work: () => unknown): Promise<number> {
  const before = process.cpuUsage();
  await work();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1e6;
}

/** The time that a checker took, and the memory that the process holds then, for a row. */
export function timed<T>(work: () => T): {
  readonly result: T;
  readonly seconds: number;
  readonly mb: number;
} {
  const before = process.cpuUsage();
  const result = work();
  const { user, system } = process.cpuUsage(before);
  return { result, seconds: (user + system) / 1e6, mb: Math.round(process.memoryUsage.rss() / 1e6) };
}

/** Seconds of CPU time that Node takes for a command line, that of all threads and of processes that it starts included. */
export function cpuOfNode(args: readonly string[], cwd: string): number {
  const { stdout } = spawnSync('sh', ['-c', '"$0" "$@" >&2; times', process.execPath, ...args], {
    ...{ cwd, encoding: 'utf8' },
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  // The second line is that of the children: `0m7.542s 0m0.657s`.
  const times = stdout
    .trim()
    .split('\n')
    .at(-1)!
    .matchAll(/(\d+)m([\d.]+)s/g);
  return [...times].reduce((sum, [, minutes, seconds]) => sum + 60 * Number(minutes) + Number(seconds), 0);
}

/** Seconds of CPU time until now, of this process and of all below it, living or ended. Only on Linux. */
export function cpuTime(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6 + cpuOf(process.pid, false) / 1e3;
}

/** CPU time (ms) of the children of a process, and its own if they are wanted; 0 for one that has just ended. */
function cpuOf(pid: number, withOwn: boolean): number {
  try {
    const { cpu, childrenCpu } = processStat(pid)!;
    const children = readdirSync(`/proc/${pid}/task`).flatMap(
      (thread) => readFileSync(`/proc/${pid}/task/${thread}/children`, 'latin1').match(/\d+/g) ?? [],
    );
    const own = childrenCpu + (withOwn ? cpu : 0);
    return children.reduce((sum, child) => sum + cpuOf(Number(child), true), own);
  } catch {
    return 0;
  }
}
