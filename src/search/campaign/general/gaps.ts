import type { BlindSpotName } from '../../../../checkers/glossary/blind-spots.ts';
import type { Campaign } from '../../../core/spec/campaign/campaign.ts';
import { withoutSecrets } from '../../../core/spec/secret-parameters.ts';
import type { TestSpec } from '../../../core/spec/test-spec.ts';
import { counted } from '../../../core/text/counts.ts';
import { faultNamed, type PlannedFault } from './planned-faults.ts';
import { surveyedIn } from './survey.ts';

/** All that a general campaign could draw. Plain JSON data. */
export interface Plan {
  /** The fault types on each role, and the scenarios of the survey. */
  readonly faults: readonly string[];
  readonly pairs: readonly string[];
  /** The cluster sizes, if the user has chosen them. */
  readonly sizes?: readonly number[] | undefined;
}

/** A part of the survey that no run has tested: a fault, a workload or a cluster size. */
export interface Gap {
  /** The name of its blind spot, such as `untested:power-losses/volume`. */
  readonly name: BlindSpotName;
  /** The fault without its role, or the workload with its variant. */
  readonly label: string;
  readonly fault?: PlannedFault;
  readonly isSize?: true;
  /** Whether no role has had this fault type. */
  readonly isForAllRoles?: boolean;
}

export function planOf({ tests, sizes }: Campaign): Plan {
  return {
    sizes,
    faults: [...new Set([...tests.flatMap(({ faults = [] }) => faults), ...surveyedIn(tests)])],
    pairs: [...new Set(tests.flatMap(({ pairs = [] }) => pairs))],
  };
}

export function faultGaps(untested: readonly PlannedFault[], plan: Plan): Gap[] {
  const countOf = (faults: readonly PlannedFault[], { type }: PlannedFault) =>
    faults.filter((other) => other.type === type).length;
  const planned = plan.faults.map(faultNamed);
  return untested.map((fault) => ({
    ...faultGap(fault),
    isForAllRoles: countOf(untested, fault) === countOf(planned, fault),
  }));
}

export function faultGap(fault: PlannedFault): Gap {
  const { type, role } = fault;
  const subject = [type.name.replaceAll(' ', '-'), ...(role === undefined ? [] : [role])].join('/');
  return { name: `untested:${subject}`, label: type.label ?? type.name, fault };
}

/** The gaps for the tests without a run. A variant is named only if another variant of its workload has run. */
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

/** The gaps for the chosen sizes that are not in `runs`, which counts the runs of each size. */
export function sizeGaps({ sizes = [] }: Plan, runs: Readonly<Record<number, number>>): Gap[] {
  return sizes
    .filter((size) => !(size in runs))
    .map((size) => ({ name: `untested:nodes/${size}`, label: counted(size, 'node'), isSize: true }));
}

/** Describes gaps, each fault once, with its roles unless it has hit none: `['pauses on volume and filer', 'the workloads lock and lease']`. */
export function describeGaps(gaps: readonly Gap[]): string[] {
  const listed = (names: readonly string[]) => new Intl.ListFormat('en-GB').format(names);
  const faults = gaps.filter(({ fault }) => fault !== undefined);
  const workloads = gaps
    .filter(({ fault, isSize }) => fault === undefined && !isSize)
    .map(({ label }) => label);
  return [
    ...[...new Set(faults.map(({ label }) => label))].map((label) => {
      const roles = faults.flatMap(
        (gap) => (gap.label === label && !gap.isForAllRoles && gap.fault!.role) || [],
      );
      return roles.length === 0 ? label : `${label} on ${listed(roles)}`;
    }),
    ...gaps.flatMap(({ isSize, label }) => (isSize ? label : [])),
    ...(workloads.length === 0
      ? []
      : [`the workload${workloads.length > 1 ? 's' : ''} ${listed(workloads)}`]),
  ];
}
