import { freemem } from 'node:os';
import { EVENTS, outside, THREAD } from '../../core/determinism/thread-state.ts';
import { invariant, onFailedAssertion } from '../../core/faults/invariant.ts';
import { SIGKILL } from '../../worlds/traced/kernel/signals.ts';
import { markAsCopy } from '../../worlds/traced/snapshot/copy.ts';
import { FrozenRun } from '../../worlds/traced/snapshot/frozen-run.ts';
import type { TracedRun } from '../../worlds/traced/snapshot/traced-run.ts';
import { checkedCall, systemCall } from '../../worlds/traced/trace/system-calls.ts';
import type { Channel } from './channel.ts';
import { exitNow, siblingForker } from './fork.ts';
import type { Place } from './snapshot-record.ts';

const PR_SET_PDEATHSIG = 1;

/** Time between two heartbeats of a copy, ms. */
const HEARTBEAT_INTERVAL = 1_000;

/** Maximum number of 1 ms waits until the worker process has adopted a new copy. */
const MAX_WAITS = 10_000;

/** No snapshot is taken with less free memory than this, in bytes. */
const MIN_FREE_MEMORY = 2 ** 30;

export interface SnapshotListener<Job> {
  /** Called just before the snapshot is taken. Any later error may be caused by the snapshot. */
  onBegin(): void;
  /** Called in the original run after the snapshot is taken. */
  onTaken(place: Place): void;
  /** Called in each copy, which continues with this job. */
  onCopy(job: Job): void;
}

/** Takes a snapshot, unless this moment cannot be restored. Like `fork`, this function also returns in each copy. */
export function takeSnapshot<Job>(
  channel: Channel,
  slot: number,
  traced: TracedRun | undefined,
  listener: SnapshotListener<Job>,
): void {
  const frozen = freemem() < MIN_FREE_MEMORY ? null : traced && captureRun(traced);
  if (frozen === null) return;
  listener.onBegin();
  const events = traced?.sim.events;
  const now = traced?.sim.now;
  try {
    frozen?.freeze(channel.owner);
    const holder = channel.fork();
    if (holder === 0) {
      holdSnapshot(frozen, channel, slot);
      listener.onCopy(channel.take());
    } else listener.onTaken({ slot, holder, templates: frozen?.templates ?? [], folder: traced?.folder });
    frozen?.thaw();
    invariant(
      traced?.sim.now === now && traced?.sim.events === events,
      'taking or restoring a snapshot performs no event and takes no virtual time',
    );
  } catch (error) {
    if (channel.isInFork) channel.fail(error);
    throw error;
  }
}

/** Captures the state of the traced processes. Returns null if this moment cannot be restored. */
function captureRun(traced: TracedRun): FrozenRun | null {
  try {
    return new FrozenRun(traced);
  } catch {
    return null;
  }
}

/**
 * The main loop of the holder, which restores the files and forks a copy for each request. It returns only in the copies. Each
 * copy is a child of the worker process, so that its CPU time is attributed to the command.
 */
function holdSnapshot(frozen: FrozenRun | undefined, channel: Channel, slot: number): void {
  try {
    const forkCopy = siblingForker();
    while (channel.sleep(slot)) {
      // This is cheaper here than in the copy, which would compile the code again and copy each page that it writes.
      const isRestored = restoreFiles(frozen);
      if (forkCopy() !== 0) continue;
      beginCopy(channel);
      if (isRestored) return;
      channel.report('unusable');
      exitNow(1);
    }
  } catch {
    // The worker process notices the exit, and runs from time zero.
  }
  exitNow(0);
}

function restoreFiles(frozen: FrozenRun | undefined): boolean {
  try {
    frozen?.restoreFiles();
    return true;
  } catch {
    return false;
  }
}

function beginCopy(channel: Channel): void {
  for (let waits = 0; checkedCall('getppid') !== channel.owner; waits++) {
    if (waits === MAX_WAITS) exitNow(1);
    systemCall('poll', 0, 0, 1);
  }
  checkedCall('prctl', PR_SET_PDEATHSIG, SIGKILL);
  // This throws if the worker process has died in the meantime.
  channel.report('alive');
  markAsCopy(() => {
    channel.report('abandoned');
    return exitNow(1);
  });
  onFailedAssertion((report) =>
    outside(() => {
      channel.put(report);
      channel.report('broken');
      exitNow(1);
    }),
  );
  let events = THREAD.signs[EVENTS];
  setInterval(() => {
    // Send a heartbeat only if the simulation progressed. A copy that waits for a thread lost in the fork still has a live event loop.
    if (events !== THREAD.signs[EVENTS]) channel.report('alive');
    events = THREAD.signs[EVENTS];
  }, HEARTBEAT_INTERVAL);
}
