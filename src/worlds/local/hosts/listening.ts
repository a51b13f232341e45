import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { isProcessBusy, processStat } from '../../../core/runtime/process-stat.ts';
import { usageOf } from '../process/process-table.ts';

/** Socket states in /proc/net: TCP LISTEN, and UDP without a peer. */
const LISTENING_STATES = { tcp: '0A', tcp6: '0A', udp: '07', udp6: '07' } as const;

/** Whether any of these processes, which share a network namespace, has a listening TCP or unconnected UDP socket. */
export function isListening(pids: readonly number[]): boolean {
  const [first] = pids;
  if (first === undefined) return false;
  const listeningSockets = new Set(
    Object.entries(LISTENING_STATES).flatMap(([protocol, state]) =>
      read(`/proc/${first}/net/${protocol}`)
        .split('\n')
        .slice(1)
        .map((line) => line.trim().split(/\s+/))
        .filter((fields) => fields[3] === state)
        .map((fields) => `socket:[${fields[9]}]`),
    ),
  );
  return (
    listeningSockets.size > 0 &&
    pids.some((pid) => openFilesOf(pid).some((file) => listeningSockets.has(file)))
  );
}

/** A sample of process activity, taken at `at` ms. */
interface Sample {
  readonly at: number;
  /** Total CPU time so far, in seconds. */
  readonly cpu: number;
  /** Whether any process is runnable or waiting for a disk. */
  readonly isBusy: boolean;
}

/**
 * Detects that a program has become idle. An idle program that is not listening presumably never will, so it counts as
 * ready.
 */
export class IdleDetector {
  private readonly samples: Sample[] = [];

  /**
   * Takes another sample. Returns true if the processes were idle for one second, or nearly idle for five, like workers
   * that poll for jobs.
   */
  sample(pids: readonly number[]): boolean {
    const cpu = pids.reduce((sum, pid) => sum + (usageOf(pid)?.cpu ?? 0), 0);
    this.samples.push({ at: Date.now(), cpu, isBusy: pids.some(isBusy) });
    return this.stayedWithin(1_000, { busy: 0, cpu: 0 }) || this.stayedWithin(5_000, { busy: 0.5, cpu: 0.1 });
  }

  /** Whether, over the last `ms`, the fraction of busy samples and the CPU utilization stayed within `limits`. */
  private stayedWithin(ms: number, limits: { readonly busy: number; readonly cpu: number }): boolean {
    const last = this.samples.at(-1)!;
    const first = this.samples.findLastIndex(({ at }) => at <= last.at - ms);
    if (first < 0) return false;
    const samples = this.samples.slice(first);
    const utilization = Math.abs(last.cpu - samples[0]!.cpu) / ((last.at - samples[0]!.at) / 1e3);
    return (
      utilization <= limits.cpu &&
      samples.filter((sample) => sample.isBusy).length <= limits.busy * samples.length
    );
  }
}

function isBusy(pid: number): boolean {
  return isProcessBusy(processStat(pid));
}

function openFilesOf(pid: number): string[] {
  try {
    return readdirSync(`/proc/${pid}/fd`).flatMap((fd) => {
      try {
        return [readlinkSync(`/proc/${pid}/fd/${fd}`)];
      } catch {
        return [];
      }
    });
  } catch {
    return [];
  }
}

function read(file: string): string {
  try {
    return readFileSync(file, 'latin1');
  } catch {
    return '';
  }
}
