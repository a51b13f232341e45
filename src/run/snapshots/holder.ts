import { SIGKILL } from '../../worlds/traced/kernel/signals.ts';
import type { FrozenRun } from '../../worlds/traced/snapshot/frozen-run.ts';
import { markAsCopy } from '../../worlds/traced/snapshot/traced-run.ts';
import { checkedCall, systemCall } from '../../worlds/traced/trace/system-calls.ts';
import type { Channel } from './channel.ts';
import { exitNow } from './fork.ts';

const PR_SET_PDEATHSIG = 1;

/** Time between two heartbeats of a copy, ms. */
const HEARTBEAT = 1_000;

/** How often a new copy waits a millisecond for its adoption. */
const MAX_WAITS = 10_000;

/**
 * The life of the process that holds a snapshot: it forks a copy for each request. This function returns only in the copies, with the files
 * restored. The worker process adopts each copy, so that its CPU time counts as that of the command.
 */
export function holdSnapshot(frozen: FrozenRun, channel: Channel, slot: number): void {
  try {
    while (channel.sleep(slot)) {
      const child = channel.fork(true);
      if (child === 0) {
        beginCopy(frozen, channel);
        return;
      }
      systemCall('wait4', child);
    }
  } catch {
    // The worker process notices the exit, and runs from time zero.
  }
  exitNow(0);
}

function beginCopy(frozen: FrozenRun, channel: Channel): void {
  for (let waits = 0; checkedCall('getppid') !== channel.owner; waits++) {
    if (waits === MAX_WAITS) exitNow(1);
    systemCall('poll', 0, 0, 1);
  }
  checkedCall('prctl', PR_SET_PDEATHSIG, SIGKILL);
  // This throws if the worker process has died in the meantime.
  channel.report('alive');
  markAsCopy(() => exitNow(1));
  setInterval(() => channel.report('alive'), HEARTBEAT);
  try {
    frozen.restoreFiles();
  } catch {
    channel.report('unusable');
    exitNow(1);
  }
}
