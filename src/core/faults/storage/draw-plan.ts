import { survivors, tornBytes } from '../disk.ts';
import type { UnsyncedFate } from '../fault.ts';
import type { Rng } from '../random.ts';
import { type DiskSabotage, rollBack, rollsBack } from '../sabotage/disk-sabotage.ts';
import { type CrashPlan, planCrash, planPrefix, randomChooser, type Unsynced } from './crash-plan.ts';
import { listCrashStates } from './crash-states.ts';
import { BLOCK } from './dirty-file.ts';

/** A power loss, with the sequence numbers of the disk's changes at that moment. */
export interface Crash {
  /** The policy that decides which unsynced changes survive. */
  readonly fate: UnsyncedFate;
  /** Selects one of the listed crash states instead of a random one. */
  readonly state: number | undefined;
  /** The sequence numbers of the unsynced changes. */
  readonly numbers: readonly number[];
  /** The sequence number of the most recent change. */
  readonly latest: number;
  readonly sabotage: DiskSabotage | undefined;
  /** The sequence number of the last change before the sabotage began. A rollback keeps the changes up to this number. */
  readonly spared: number;
}

/** Chooses the state in which a power loss leaves a disk. */
export function chooseCrashPlan<File>(
  disk: Unsynced<File>,
  { fate, state, numbers, latest, sabotage, spared }: Crash,
  rng: Rng,
): { plan: CrashPlan<File>; isTorn?: boolean } {
  if (state !== undefined && !rollsBack(sabotage)) {
    // Wrap around, because a shrunk or edited run may have fewer states than the run that chose `state`.
    const plans = [...listCrashStates(disk, numbers, latest).plans.values()];
    return { plan: plans[state % plans.length]! };
  }
  if (fate === 'subset' && !rollsBack(sabotage))
    return { plan: planCrash(disk, randomChooser(rng, numbers)) };
  const { whole: intactCount, torn } = rollsBack(sabotage)
    ? rollBack(sabotage, numbers.length, numbers.filter((number) => number <= spared).length)
    : survivors(fate, numbers.length, rng);
  const lostFrom = numbers[intactCount] ?? Infinity;
  const plan = planPrefix(disk, lostFrom);
  for (const [id, filePlan] of torn ? plan.files : []) {
    const { at = 0, length = 0 } =
      disk.files.get(id)!.changes.find(({ number }) => number === lostFrom)?.change ?? {};
    if (length === 0 || filePlan.blocks !== null) continue;
    const kept = tornBytes(at, length, rng);
    const aligned = disk.rules.tearsBlocks ? kept : Math.max(0, kept - ((at + kept) % BLOCK));
    plan.files.set(id, { ...filePlan, tornBytes: aligned });
    return { plan, isTorn: true };
  }
  return { plan, isTorn: false };
}
