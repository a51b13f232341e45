import type { BlindSpotName } from '../../../../checkers/glossary/blind-spots.ts';
import type { Cell } from '../../../core/spec/campaign/campaign.ts';
import { withoutSecrets } from '../../../core/spec/secret-parameters.ts';
import type { TestSpec } from '../../../core/spec/test-spec.ts';
import { type Card, cardNamed } from './deck.ts';
import { surveyedIn } from './survey.ts';

/** All that a general campaign could draw. Plain JSON data. */
export interface Plan {
  /** The cards and the aimed focuses of the survey. */
  readonly cards: readonly string[];
  readonly pairs: readonly string[];
}

/** A part of the survey that no run has tested: a card, or a workload. */
export interface Gap {
  /** The name of its blind spot, such as `untested:power-losses/volume`. */
  readonly name: BlindSpotName;
  /** The fault without its role, or the workload with its variant. */
  readonly label: string;
  readonly card?: Card;
  /** Whether no role has had this family of faults. */
  readonly isForAllRoles?: boolean;
}

export function planOf(cells: readonly Cell[]): Plan {
  return {
    cards: [...new Set([...cells.flatMap(({ cards = [] }) => cards), ...surveyedIn(cells)])],
    pairs: [...new Set(cells.flatMap(({ pairs = [] }) => pairs))],
  };
}

export function faultGaps(untested: readonly Card[], plan: Plan): Gap[] {
  const countOf = (cards: readonly Card[], { family }: Card) =>
    cards.filter((other) => other.family === family).length;
  const planned = plan.cards.map(cardNamed);
  return untested.map((card) => ({
    ...faultGap(card),
    isForAllRoles: countOf(untested, card) === countOf(planned, card),
  }));
}

export function faultGap(card: Card): Gap {
  const { family, role } = card;
  const subject = [family.name.replaceAll(' ', '-'), ...(role === undefined ? [] : [role])].join('/');
  return { name: `untested:${subject}`, label: family.label ?? family.name, card };
}

/** The gaps for the cells without a run. A variant is named only if another variant of its workload has run. */
export function workloadGaps(waiting: readonly TestSpec[], tested: readonly TestSpec[]): Gap[] {
  const gaps = waiting.map(withoutSecrets).map(({ workload, systemParameters }): Gap => {
    const sibling = tested.map(withoutSecrets).find((spec) => spec.workload === workload)?.systemParameters;
    const variant = Object.entries(systemParameters)
      .filter(([name, value]) => sibling !== undefined && sibling[name] !== value)
      .map(([name, value]) => (name === 'settings' ? value : `${name}=${value}`));
    const label =
      sibling === undefined ? workload : `${workload} with ${variant.join(' ') || 'the defaults'}`;
    return { name: `untested:workload/${workload}`, label };
  });
  return [...new Map(gaps.map((gap) => [gap.label, gap])).values()];
}

/** Describes gaps, each fault once, with its roles unless it has hit none: `['pauses on volume and filer', 'the workloads lock and lease']`. */
export function describeGaps(gaps: readonly Gap[]): string[] {
  const listed = (names: readonly string[]) => new Intl.ListFormat('en-GB').format(names);
  const faults = gaps.filter(({ card }) => card !== undefined);
  const workloads = gaps.filter(({ card }) => card === undefined).map(({ label }) => label);
  return [
    ...[...new Set(faults.map(({ label }) => label))].map((label) => {
      const roles = faults.flatMap(
        (gap) => (gap.label === label && !gap.isForAllRoles && gap.card!.role) || [],
      );
      return roles.length === 0 ? label : `${label} on ${listed(roles)}`;
    }),
    ...(workloads.length === 0
      ? []
      : [`the workload${workloads.length > 1 ? 's' : ''} ${listed(workloads)}`]),
  ];
}
