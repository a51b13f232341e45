/** How far the restarted nodes of one run got, each as `NODE: STEP`. */
export type Milestones = readonly string[];

/** Fewer alternatives let fewer runs count, and keep the regression file short. */
const MAX_ALTERNATIVES = 4;

/** Fewer failing runs may have restarted the same one of several equivalent nodes by coincidence. */
const MIN_FAILURES_TO_NAME_NODES = 5;

/**
 * Returns the smallest sets of milestones among the failing runs, or undefined if the bug needs no restart. It is unknown which node of
 * such a run had the bug, so a later run counts only if it has a whole set.
 */
export function neededMilestones(
  failures: readonly Milestones[],
  hasEquivalentNodes: boolean,
): Milestones[] | undefined {
  const keyOf = (milestone: string): string => (hasEquivalentNodes ? milestone : stepOf(milestone));
  const keys = failures.map((run) => new Set(run.map(keyOf)));
  const namesNodes = !hasEquivalentNodes || failures.length >= MIN_FAILURES_TO_NAME_NODES;
  const matters = (milestone: string): boolean =>
    (hasEquivalentNodes && milestone.includes('*')) ||
    (namesNodes && keys.every((run) => run.has(keyOf(milestone))));
  const sets = failures.map((run) => run.filter(matters).sort()).sort((a, b) => a.length - b.length);
  const minimal = sets.filter((set, i) => i === 0 || missingMilestones(set, sets.slice(0, i)).length > 0);
  return minimal[0]?.length ? minimal.slice(0, MAX_ALTERNATIVES) : undefined;
}

/** The milestones that a run lacks of the set that it came closest to. */
export function missingMilestones(reached: Milestones, alternatives: readonly Milestones[]): Milestones {
  const all = new Set(reached);
  const missing = alternatives.map((set) => set.filter((milestone) => !all.has(milestone)));
  return missing.sort((a, b) => a.length - b.length)[0] ?? [];
}

function stepOf(milestone: string): string {
  return milestone.slice(milestone.indexOf(':')).replace(' after healing', '');
}
