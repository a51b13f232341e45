import type { DiskPolicy } from '../../../core/faults/disk.ts';
import { joinCrashStates } from '../../../core/faults/storage/crash-states.ts';
import { mergeFiles } from '../../../core/faults/storage/disk-event.ts';
import type { MachineDisk } from '../../sim/machine.ts';

/**
 * Combines the disks of a host into one `MachineDisk`. Traced programs have one disk per container. Simulated processes have their
 * own disk, or use the first traced disk. All disks share the observers of `simulated`.
 */
export function allDisks(traced: () => readonly MachineDisk[], simulated: MachineDisk): MachineDisk {
  const all = () => [simulated, ...traced()];
  const crashStates = () => joinCrashStates(all().map((disk) => disk.crashStates()));
  const damageFirst = <Result>(damage: (disk: MachineDisk) => Result | null): Result | null =>
    traced().reduce<Result | null>((result, disk) => result ?? damage(disk), null);
  return {
    get policy() {
      return traced()[0]!.policy;
    },
    set policy(policy: DiskPolicy) {
      for (const disk of all()) disk.policy = policy;
    },
    get syncs() {
      return traced().reduce((sum, { syncs }) => sum + syncs, 0);
    },
    observers: simulated.observers,
    unsyncedData: () => mergeFiles(all().flatMap((disk) => disk.unsyncedData())),
    crashStates,
    losePower(fate, state, spares) {
      const states = state === undefined ? [] : crashStates().states;
      const [, ...lost] = all().map((disk, i) =>
        disk.losePower(fate, states[(state ?? 0) % states.length]?.[i], spares),
      );
      return lost.length === 1 ? lost[0] : lost;
    },
    maybeEvict: () => all().flatMap((disk) => disk.maybeEvict()),
    flipBit: (pattern) => damageFirst((disk) => disk.flipBit(pattern)),
    corrupt: (how, pattern) => damageFirst((disk) => disk.corrupt(how, pattern)),
  };
}
