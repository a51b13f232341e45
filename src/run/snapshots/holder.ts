import { SIGKILL } from '../../worlds/traced/kernel/signals.ts';
import type { FrozenRun } from '../../worlds/traced/snapshot/frozen-run.ts';
import { checkedCall, systemCall } from '../../worlds/traced/snapshot/system-calls.ts';
import { markAsCopy } from '../../worlds/traced/snapshot/traced-run.ts';
import type { Channel } from './channel.ts';
import { exitNow } from './fork.ts';

const PR_SET_PDEATHSIG = 1;
const EINTR = 4;

/** Time between two heartbeats of a copy, ms. */
const HEARTBEAT = 1_000;

/** The exit code of a copy that has left its result in the channel. Node.js never exits with it by itself. */
export const COMPLETE = 77;

/**
 * The life of the process that holds a snapshot: for each request it restores the files, forks a copy and waits for it. This function
 * returns only in the copies.
 */
export function holdSnapshot(frozen: FrozenRun, channel: Channel, slot: number): void {
  try {
    while (channel.sleep(slot)) {
      // The run that forked this process is over, so the worker process has adopted it.
      dieWithParent(channel.owner);
      if (!restores(frozen)) {
        channel.report('unusable');
        continue;
      }
      const holder = checkedCall('getpid');
      const copy = channel.fork();
      if (copy === 0) {
        dieWithParent(holder);
        markAsCopy(() => exitNow(1));
        setInterval(() => channel.report('alive'), HEARTBEAT);
        return;
      }
      channel.report(statusOf(copy) === COMPLETE << 8 ? 'done' : 'failed');
    }
  } catch {
    // The worker process notices the exit, and runs from time zero.
  }
  exitNow(0);
}

function restores(frozen: FrozenRun): boolean {
  try {
    frozen.restoreFiles();
    return true;
  } catch {
    return false;
  }
}

function dieWithParent(parent: number): void {
  checkedCall('prctl', PR_SET_PDEATHSIG, SIGKILL);
  if (checkedCall('getppid') !== parent) exitNow(1);
}

function statusOf(child: number): number {
  const status = Buffer.allocUnsafeSlow(128).fill(0);
  while (systemCall('wait4', child, status) === -EINTR);
  return status.readInt32LE(0);
}
