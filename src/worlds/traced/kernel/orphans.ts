import { kill as sendSignal } from '../trace/libc.ts';
import { reapOrphan } from '../trace/subreaper.ts';
import { INIT } from './files/process-files.ts';
import type { Process, Zombie } from './kernel.ts';
import { endOf, SIGKILL, signalFrom, signalOfChild } from './signals.ts';
import { identityOf } from './users/credentials.ts';

/** Kills processes immediately, without notifying their parents. */
export function endAll(processes: readonly Process[]): void {
  for (const process of processes) {
    process.parent = null;
    process.released = null;
  }
  for (const { realId } of processes) sendSignal(realId, SIGKILL);
  for (const process of processes) process.end(128 + SIGKILL);
}

/** Notifies a parent that its child with PID `id` has exited. */
export function notifyParent(parent: Process, id: number, zombie: Zombie): void {
  if (!parent.signals.actions.leavesNoZombies) parent.zombies.set(id, zombie);
  const { code, value } = endOf(zombie.status);
  parent.signals.receive(signalOfChild(zombie.identity, code, value));
  parent.wakeChildWaiters();
}

/** Reparents the children of an exited process to the nearest subreaper, or else to PID 1 if there is one. */
export function reparentChildren(process: Process): void {
  const { processes } = process.machine;
  const init = processes.get(INIT) ?? null;
  let reaper = process.parent;
  while (reaper !== null && !reaper.isSubreaper) reaper = reaper.parent;
  reaper ??= init;
  for (const child of processes.values()) {
    if (child.parent !== process) continue;
    child.parent = reaper;
    if (child.parentDeathSignal !== 0)
      child.signals.receive(signalFrom(identityOf(process), child.parentDeathSignal));
  }
  // Without a PID 1, no traced process reaps the zombies.
  if (reaper !== null && init !== null)
    for (const [id, zombie] of process.zombies) notifyParent(reaper, id, zombie);
  else for (const { realId } of process.zombies.values()) reapOrphan(realId);
}
