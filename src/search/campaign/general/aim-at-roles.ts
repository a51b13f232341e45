import { nemeses } from '../../../../nemeses/registry.ts';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { readNemesisParameters } from '../../../core/spec/nemesis-parameters.ts';
import type { NemesisSpec } from '../../../core/spec/nemesis-text.ts';
import { type RandomStream, randomOf } from '../../../core/world/random.ts';
import { type NodeGroup, nodesIn, rolesIn, type Topology, topologyOf } from '../../../core/world/topology.ts';
import type { Subject } from './cluster.ts';

/** These nemeses search for bugs inside their targets, so they spare dependencies. */
const INVASIVE = ['disk', 'sites', 'churn', 'lag', 'clock'];

export interface Pace {
  /** The roles that a nemesis may aim at: that of its card, or those that fail over within its faults. Default: all. */
  readonly pacedRoles?: readonly string[] | undefined;
}

export function isPacedFor({ role }: Pick<NodeGroup, 'role'>, { pacedRoles }: Pace): boolean {
  return pacedRoles?.includes(role!) ?? true;
}

/** Aims a nemesis at one group or at all suitable roles. Returns nothing if no group suits it. A system without roles uses no random numbers. */
export function aimedAtRoles(
  spec: NemesisSpec,
  setting: Subject & Pace & { readonly nodes: number; readonly random: RandomStream },
): NemesisSpec[] {
  const { deployment, nodes, random } = setting;
  const { name, parameters } = spec;
  if (deployment.roles === undefined) return [spec];
  // These faults hit the whole cluster, or the nodes with clients.
  if (
    String(parameters.between) === 'clients' ||
    (String(parameters.targets) === 'all' && random.chance(1 / 2))
  )
    return [spec];
  const topology = topologyOf(deployment.roles, nodes);
  const aimedAt = (hosts: string): NemesisSpec => ({ name, parameters: { ...parameters, hosts } });
  const groups = topology.filter(
    (group) =>
      isPacedFor(group, setting) &&
      !(group.isDependency && INVASIVE.includes(name)) &&
      isPossible(aimedAt(group.name), topology, setting),
  );
  if (groups.length === 0) return [];
  return [aimedAt(random.chance(1 / 2) ? random.pick(groups).name : rolesIn(groups).join('+'))];
}

function isPossible({ name, parameters }: NemesisSpec, topology: Topology, { cell }: Subject): boolean {
  const [nemesis, nodes] = [nemeses[name]!, nodesIn(topology)];
  try {
    nemesis.generator({
      nodes,
      topology,
      mayFail: nodes,
      mayLie: [],
      clients: true,
      operations: cell.operations,
      maintenanceRules: cell.maintenanceRules,
      memberRules: cell.memberRules,
      model: cell.spec.model,
      parameters: readNemesisParameters(nemesis, parameters),
      random: randomOf(name),
      primaries: () => [],
    });
    return true;
  } catch (error) {
    if (error instanceof UsageError) return false;
    throw error;
  }
}
