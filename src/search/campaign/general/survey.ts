import type { Cell } from '../../../core/spec/campaign/campaign.ts';
import { MIXED, UPGRADES } from './families.ts';

/** The focuses of the first runs. Leader churn finds most protocol bugs. Only a system that may accept conflicting writes has `partitions`. */
const OPENING = [UPGRADES, 'partitions', 'partitions', MIXED, 'churn', MIXED, 'churn'];

/** The faults and operations that a mixed run cannot contain, or not in full. */
const AIMED = [
  'partitions between roles',
  'single processes',
  'membership',
  'replaced disks',
  'procedures',
  'restores',
  'corruption',
];

/** Four runs try every way to depose a leader. */
const CLOSING = Array<string>(4).fill('churn');

/** About this many new cards take effect in a mixed run. */
const CARDS_PER_RUN = 4;

/** The runs of one focus in one cell, which have finished or are in progress. */
export interface Slot {
  readonly cell: Pick<Cell, 'cards'>;
  readonly focus: string;
  readonly weight: number;
  readonly runs: number;
}

/**
 * Chooses the next run of the survey from `slots`, which are in the scheduler's order. Returns undefined if the survey is over: each of its
 * focuses and each cell has had its runs, and no card is `undealt`.
 */
export function nextInSurvey<T extends Slot>(
  slots: readonly T[],
  undealt: ReadonlySet<string>,
): T | undefined {
  const withFocus = (name: string) => slots.filter(({ focus }) => focus === name);
  // Mixed runs take the cells in turn, and aimed runs keep to the cells that notice most.
  const mixed = withFocus(MIXED).sort((a, b) => a.runs - b.runs || b.weight - a.weight);
  const best = (some: readonly T[]) =>
    some.find(({ weight }) => some.every((other) => other.weight < 2 * weight));
  const firstDue = (steps: readonly string[]): T | undefined =>
    steps
      .filter((step, i) => runsIn(withFocus(step)) <= steps.slice(0, i).filter((one) => one === step).length)
      .map((step) => (step === MIXED ? mixed[0] : best(withFocus(step))))
      .find((slot) => slot !== undefined);
  const next =
    firstDue(OPENING) ??
    mixed.find((slot) => runsIn(slots.filter(({ cell }) => cell === slot.cell)) === 0) ??
    firstDue(AIMED) ??
    // The bound ends the survey even if no draw can deal some card.
    mixed.find(
      ({ cell: { cards = [] }, runs }) => runs < cards.length && cards.some((name) => undealt.has(name)),
    ) ??
    firstDue(CLOSING);
  // A user who names the previous release cares most about upgrades, so they get every second run.
  const upgrades = withFocus(UPGRADES);
  return next && 2 * runsIn(upgrades) <= runsIn(slots) ? (best(upgrades) ?? next) : next;
}

/** Estimates how many more runs the survey needs until every focus, cell and card has had its turn. */
export function runsLeftInSurvey(slots: readonly Slot[], undealt: readonly string[]): number {
  const future = slots.map((slot) => ({ ...slot }));
  let cards = [...new Set(undealt)];
  const isWaiting = ({ cell, focus }: Slot) =>
    runsIn(future.filter((other) => other.cell === cell)) === 0 ||
    ([...OPENING, ...AIMED].includes(focus) && runsIn(future.filter((other) => other.focus === focus)) === 0);
  for (let runs = 0; ; runs++) {
    const next = nextInSurvey(future, new Set(cards));
    if (next === undefined || (cards.length === 0 && !future.some(isWaiting))) return runs;
    next.runs++;
    if (next.focus === MIXED) cards = cards.slice(CARDS_PER_RUN);
  }
}

/** The aimed focuses of the survey that these cells have. */
export function surveyedIn(cells: readonly Cell[]): string[] {
  return [...OPENING, ...AIMED].filter(
    (name) => name !== MIXED && cells.some(({ focuses }) => focuses?.has(name)),
  );
}

function runsIn(slots: readonly Slot[]): number {
  return slots.reduce((sum, { runs }) => sum + runs, 0);
}
