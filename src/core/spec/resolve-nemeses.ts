import type { Nemesis } from '../../../nemeses/nemesis.ts';
import type { NodeId } from '../faults/fault.ts';
import type { MaintenanceRules } from '../world/maintenance-rules.ts';
import type { AnyParameterValues } from '../world/parameters.ts';
import type { ProcessDeployment } from '../world/process-deployment.ts';
import { randomOf } from '../world/random.ts';
import { sampleProcesses } from '../world/sample-processes.ts';
import type { System } from '../world/system.ts';
import { beyond, formatModel, type SystemModel } from '../world/system-model.ts';
import { rolesIn, type Topology } from '../world/topology.ts';
import { faultyNodes } from './faulty-nodes.ts';
import { readNemesisParameters } from './nemesis-parameters.ts';
import type { NemesisSpec } from './nemesis-text.ts';
import type { Registry } from './registry.ts';
import type { SpecErrors } from './spec-errors.ts';

/** A nemesis with its parsed parameters. */
export interface ResolvedNemesis {
  readonly nemesis: Nemesis;
  readonly parameters: AnyParameterValues;
}

/** If a nemesis makes more nodes lie than the system tolerates, returns a phrase such as `2 Byzantine nodes among 4`. */
export function describeExcessByzantine(
  nemesis: Nemesis,
  parameters: AnyParameterValues,
  bears: number | undefined,
  nodes: number,
): string[] {
  const liars = bears === undefined ? 0 : (nemesis.liars?.(parameters, bears) ?? 0);
  return liars > (bears ?? 0) ? [`${liars} Byzantine node${liars === 1 ? '' : 's'} among ${nodes}`] : [];
}

interface FaultBounds {
  readonly system: System;
  readonly bears: number | undefined;
  readonly nodes: readonly NodeId[];
  readonly topology: Topology;
  readonly model: SystemModel;
  readonly beyondModel: boolean;
  readonly maintenanceRules: MaintenanceRules;
  readonly operations: readonly string[] | undefined;
  readonly servers: ProcessDeployment | undefined;
}

/** Looks up the nemeses that a spec names, and reports each nemesis that goes beyond the spec's model. */
export function resolveNemeses(
  given: readonly NemesisSpec[],
  bounds: FaultBounds,
  registry: Registry,
  mistakes: SpecErrors,
): ResolvedNemesis[] {
  return given.flatMap((entry, i) => {
    const nemesis = mistakes.named('nemesis', entry.name, registry.nemeses, ['nemeses', i, 'name']);
    if (nemesis === undefined) return [];
    const resolved = mistakes.attempt(['nemeses', i, 'parameters'], () => {
      const parameters = readNemesisParameters(nemesis, withHostsOfProcess(entry.parameters, bounds));
      // Create a generator only to surface the nemesis's own errors now, such as more targets than nodes or a zero interval.
      const { nodes, model } = bounds;
      const random = randomOf('');
      const faulty = faultyNodes(nodes, bounds, random);
      nemesis.generator({
        nodes,
        topology: bounds.topology,
        ...faulty,
        model,
        parameters,
        random,
        clients: true,
        operations: bounds.operations,
        maintenanceRules: bounds.maintenanceRules,
        primaries: () => [],
      });
      return { nemesis, parameters };
    });
    if (resolved === undefined) return [];
    const excess = beyond(bounds.model, nemesis.permits(resolved.parameters));
    if (excess.length > 0 && !bounds.beyondModel)
      mistakes.add(['nemeses', i, 'name'], outsideModelMessage(nemesis.name, excess, bounds.model));
    const [liars] = describeExcessByzantine(nemesis, resolved.parameters, bounds.bears, bounds.nodes.length);
    if (liars !== undefined && !bounds.beyondModel)
      mistakes.add(['nemeses', i, 'parameters'], tooManyLiarsMessage(nemesis.name, liars, bounds));
    return [resolved];
  });
}

/** Aims a fault of one process at the roles that run it, unless it names its hosts. */
function withHostsOfProcess(
  given: NemesisSpec['parameters'],
  { servers, nodes, topology }: FaultBounds,
): NemesisSpec['parameters'] {
  if (!servers?.roles || typeof given.process !== 'string' || given.hosts !== undefined) return given;
  const [wanted] = given.process.split('/');
  const runsIt = (node: NodeId): boolean =>
    sampleProcesses(servers, node, nodes).some(({ name }) => name === wanted);
  const roles = rolesIn(topology.filter((group) => group.nodes.some(runsIt)));
  return roles.length === 0 ? given : { ...given, hosts: roles.join('+') };
}

function outsideModelMessage(nemesis: string, excess: readonly string[], model: SystemModel): string {
  const flags = excess.map((part) => `--${part.replace('nodes ', 'node-faults ')}`).join(' ');
  return (
    `nemesis ${nemesis} goes beyond the model of this test (${formatModel(model)}): it needs ${excess.join(', ')}; ` +
    `widen the model (${flags}), or run it anyway with --beyond-model`
  );
}

function tooManyLiarsMessage(nemesis: string, liars: string, { system, bears = 0 }: FaultBounds): string {
  return (
    `nemesis ${nemesis}: ${liars}, and ${system.name} tolerates ${bears === 0 ? 'none' : bears}; ` +
    'run it anyway with --beyond-model'
  );
}
