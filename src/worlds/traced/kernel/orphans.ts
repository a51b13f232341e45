import { kill as sendSignal } from '../trace/libc.ts';
import { reapOrphan } from '../trace/subreaper.ts';
import { INIT } from './files/process-files.ts';
import type { Process, Zombie } from './kernel.ts';
import { endOf, SIGKILL, signalFrom, signalOfChild } from './signals.ts';
import { identityOf } from './users/credentials.ts';

/** Ends processes at once, without a word to their parents. */
export function endAll(processes: readonly Process[]): void {
  for (const process of processes) {
    process.parent = null;
    process.released = null;
  }
  for (const { realId } of processes) sendSignal(realId, SIGKILL);
  for (const process of processes) process.end(128 + SIGKILL);
}

/** Informs a process that one of its children has ended. `id`: the number of the child. */
export function reportEnd(parent: Process, id: number, zombie: Zombie): void {
  if (!parent.signals.actions.leavesNoZombies) parent.zombies.set(id, zombie);
  const { code, value } = endOf(zombie.status);
  parent.signals.receive(signalOfChild(zombie.identity, code, value));
  parent.askAgain();
}

/** Gives the children of a process that has ended another parent, or none: the next one above that adopts orphans, or the first process of their container. */
export function leaveChildren(process: Process): void {
  const { processes } = process.machine;
  const first = processes.get(INIT) ?? null;
  let heir = process.parent;
  while (heir !== null && !heir.adopts) heir = heir.parent;
  heir ??= first;
  for (const child of processes.values()) {
    if (child.parent !== process) continue;
    child.parent = heir;
    if (child.orphanSignal !== 0) child.signals.receive(signalFrom(identityOf(process), child.orphanSignal));
  }
  // Without a first process nobody waits for those that have ended.
  if (heir !== null && first !== null)
    for (const [id, zombie] of process.zombies) reportEnd(heir, id, zombie);
  else for (const { realId } of process.zombies.values()) reapOrphan(realId);
}
