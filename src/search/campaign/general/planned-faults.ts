import type { NemesisSpec } from '../../../core/spec/nemesis-text.ts';
import type { NodeGroup } from '../../../core/world/topology.ts';
import { type FaultSetting, isPacedFor } from './fault-setting.ts';
import { FAULT_TYPES, type Faults } from './fault-types.ts';
import { SCENARIOS } from './scenarios.ts';
import { isCluster } from './subject.ts';

/** A fault type on one role, or the faults of a scenario. */
export interface PlannedFault {
  /** For example `power losses on volume`. */
  readonly name: string;
  readonly type: Faults;
  readonly role: string | undefined;
}

/** The rows of both tables. A scenario with the name of a fault type has the same faults. */
export const ALL_FAULTS: readonly Faults[] = [
  ...FAULT_TYPES,
  ...SCENARIOS.filter(({ name }) => FAULT_TYPES.every((type) => type.name !== name)),
];

/** Another release may have stored a name that no longer exists. */
export function faultNamed(name: string): PlannedFault {
  const [typeName = name, role] = name.split(' on ');
  return { name, type: ALL_FAULTS.find((type) => type.name === typeName) ?? { name: typeName }, role };
}

/** Returns no nemesis if the faults are impossible in this run. */
export function nemesesOf({ name, needsCluster, applies, draw }: Faults, run: FaultSetting): NemesisSpec[] {
  if ((needsCluster && !isCluster(run.nodes)) || applies?.(run) === false) return [];
  return draw?.({ ...run, random: run.random.fork(name) }) ?? [];
}

/** Each of these fault types on each role that it can hit. The roles with data come first. */
export function onEachRole(types: readonly Faults[], run: FaultSetting): PlannedFault[] {
  const rankOf = ({ storesData, mayHaveLeader, isDependency }: NodeGroup) =>
    isDependency ? 3 : storesData ? 0 : mayHaveLeader ? 1 : 2;
  const groups = run.test.topology
    .filter((group) => isPacedFor(group, run))
    .sort((a, b) => rankOf(a) - rankOf(b));
  const faults = types.flatMap((type) =>
    [...new Set(groups.map(({ role }) => role))].flatMap((aim) => {
      const [nemesis] = nemesesOf(type, { ...run, isBroad: true, pacedRoles: aim ? [aim] : undefined });
      const role = nemesis?.parameters.hosts === undefined ? undefined : aim;
      return nemesis ? { name: role ? `${type.name} on ${role}` : type.name, type, role } : [];
    }),
  );
  return [...new Map(faults.map((fault) => [fault.name, fault])).values()];
}

export function mayCombine(a: Faults, b: Faults): boolean {
  return a.name === b.name || !(a.excludes?.(b.name) || b.excludes?.(a.name));
}

/** The pairs of these faults that may share a run, such as `churn + kills`. Two scenarios never do. */
export function pairsOf(all: readonly Faults[]): string[] {
  const isType = (one: Faults) => FAULT_TYPES.some((type) => type === one);
  return all.flatMap((a, i) =>
    all
      .slice(i + 1)
      .filter((b) => (isType(a) || isType(b)) && mayCombine(a, b))
      .map((b) => [a.name, b.name].sort().join(' + ')),
  );
}
