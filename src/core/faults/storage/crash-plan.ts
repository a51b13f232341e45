import type { Durability } from '../durability.ts';
import type { Rng } from '../random.ts';
import type { DirtyFile } from './dirty-file.ts';
import { type Chooser, type FilePlan, planFile, prefixPlan } from './file-plan.ts';
import { type Journal, type NameChange, NameSet } from './journal.ts';

/** The unsynced state of a disk. */
export interface Unsynced<File> {
  readonly rules: Durability;
  readonly journal: Journal<File>;
  readonly files: ReadonlyMap<File, DirtyFile>;
}

/** The state in which a power loss leaves a disk. */
export interface CrashPlan<File> {
  /** The numbers of the lost changes of names and attributes. */
  readonly lostNames: ReadonlySet<number>;
  readonly files: Map<File, FilePlan>;
}

/** Chooses one of the states that the file system allows. */
export function planCrash<File>(
  { rules, journal, files }: Unsynced<File>,
  chooser: Chooser,
): CrashPlan<File> {
  const { transactions } = journal;
  const numbers = [...transactions.keys()];
  const lost = rules.ordersNames
    ? numbers.slice(chooser.pick([0, ...numbers]))
    : unorderedLosses(transactions, chooser);
  const lostNames = new Set(lost);
  const lastKept = rules.ordersNames ? (numbers.findLast((number) => !lostNames.has(number)) ?? 0) : 0;
  const flushed = new Map<File, number>();
  const sized = new Map<File, number>();
  for (const { number, flushed: id, upTo, sizeOnly } of journal.flushes) {
    const bounds = sizeOnly ? sized : flushed;
    if (number <= lastKept) bounds.set(id, Math.max(upTo, bounds.get(id) ?? 0));
  }
  const journalEnd = rules.ordersNames ? (lost[0] ?? Infinity) : Infinity;
  const plans = [...files].map(([id, file]) => {
    const bounds = { flushed: flushed.get(id) ?? 0, sized: sized.get(id) ?? 0, journalEnd };
    return [id, planFile(file, rules, bounds, chooser)] as const;
  });
  return { lostNames, files: new Map(plans) };
}

/** Returns the state in which only the changes before `lostFrom` survive, plus any data that a range sync made durable. */
export function planPrefix<File>(
  { rules, journal, files }: Unsynced<File>,
  lostFrom: number,
): CrashPlan<File> {
  const chooser: Chooser = {
    pick: (versions) =>
      Math.max(
        0,
        versions.findLastIndex((number) => number < lostFrom),
      ),
    tear: () => 0,
  };
  const plans = [...files].map(([id, file]) => {
    const isOrdered = file.syncedSize < lostFrom;
    const plan = isOrdered
      ? prefixPlan(file, lostFrom)
      : planFile(file, rules, { flushed: 0, sized: 0, journalEnd: lostFrom }, chooser);
    return [id, plan] as const;
  });
  const lostNames = new Set(journal.names.map(({ number }) => number).filter((number) => number >= lostFrom));
  return { lostNames, files: new Map(plans) };
}

/** Chooses any subset of the changes to lose. Later changes that depend on a lost change are lost too. */
function unorderedLosses<File>(
  transactions: ReadonlyMap<number, readonly NameChange<File>[]>,
  chooser: Chooser,
): number[] {
  const lostEntries = new NameSet<File>();
  const lostDirectories = new Set<File>();
  const lost = new Set<number>();
  const dependsOnLost = (change: NameChange<File>): boolean =>
    lostEntries.has(change) ||
    (change.follows !== undefined && lost.has(change.follows)) ||
    (change.folder !== null && lostDirectories.has(change.folder)) ||
    (change.movedFolder != null && (lostDirectories.size > 0 || lostEntries.hasIn(change.movedFolder)));
  return [...transactions].flatMap(([number, changes]) => {
    if (!changes.some(dependsOnLost) && chooser.pick([0, number]) === 1) return [];
    for (const change of changes) {
      lostEntries.add(change);
      if (change.movedFolder != null) lostDirectories.add(change.movedFolder);
    }
    lost.add(number);
    return [number];
  });
}

/**
 * Each power loss picks one of these as the probability that a block or name is up to date. Some bugs need
 * nearly everything to survive, and some need nearly everything to be lost.
 */
const SURVIVAL_PROBABILITIES = [0.1, 0.5, 0.5, 0.9];

/** Each power loss picks one of these as the probability that a block in flight is torn. */
const TEAR_PROBABILITIES = [0, 0.1, 0.5];

/**
 * Returns a chooser that makes random choices, with a bias that is itself random. One time in three it favours later
 * unsynced changes (`numbers`) over earlier changes, which is the order that programs expect least.
 */
export function randomChooser(rng: Rng, numbers: readonly number[]): Chooser {
  const survival = SURVIVAL_PROBABILITIES[rng.int(SURVIVAL_PROBABILITIES.length)]!;
  const tearing = TEAR_PROBABILITIES[rng.int(TEAR_PROBABILITIES.length)]!;
  const pivot = numbers.length > 1 && rng.int(3) === 0 ? numbers[1 + rng.int(numbers.length - 1)]! : null;
  return {
    pick(versions) {
      const last = versions.length - 1;
      if (last === 0) return 0;
      // Names and sizes are ordered, so a later change often needs the earlier ones.
      const probability = pivot === null ? survival : versions[last]! >= pivot ? 1 : 0.3;
      return rng.float() < probability ? last : rng.int(last);
    },
    tear(written) {
      const torn = rng.float() < tearing ? written & rng.int(256) : 0;
      return torn === written ? 0 : torn;
    },
  };
}
