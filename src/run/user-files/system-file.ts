import { UsageError } from '../../core/errors/usage-error.ts';
import { FAULT_KINDS, findFaultDeclaration } from '../../core/faults/kinds.ts';
import { didYouMean } from '../../core/text/did-you-mean.ts';
import { deploy } from '../../core/world/deploy.ts';
import type { MessageDeployment } from '../../core/world/message-deployment.ts';
import { type AnyParameterValues, readParameters } from '../../core/world/parameters.ts';
import type { ProcessDeployment } from '../../core/world/process-deployment.ts';
import type { Roles } from '../../core/world/roles.ts';
import { sampleProcesses } from '../../core/world/sample-processes.ts';
import { SERVER_PARAMETERS } from '../../core/world/server-parameters.ts';
import type { DeployOptions, FailurePattern, SimDeployment, System } from '../../core/world/system.ts';
import { nodesIn, topologyOf } from '../../core/world/topology.ts';
import { worldsFor } from '../worlds/table.ts';
import { checkedDeploy } from './checked-deploy.ts';
import { type Fields, PROCESSES, UPSTREAM_BUGS, unknownFields, WEAKNESSES } from './module-fields.ts';

/** A user-defined system: a `System` whose descriptive fields are optional. */
export type UserSystem = Omit<System, 'lecture' | 'how' | 'sources' | 'bugs' | 'parameters' | 'deploy'> &
  Partial<Pick<System, 'lecture' | 'how' | 'sources' | 'bugs' | 'parameters'>> & {
    deploy(options: DeployOptions): UserDeployment;
  };

/** `greetings?: undefined` discriminates the union, so that editors can infer which kind of deployment is meant. */
type UserDeployment =
  | MessageDeployment
  | ((SimDeployment | ProcessDeployment | (Omit<ProcessDeployment, 'nodes'> & { readonly roles: Roles })) & {
      readonly greetings?: undefined;
    });

const DEFAULTS = {
  lecture: 'case studies',
  how: [],
  sources: [],
  bugs: {},
  parameters: {},
} as const;

/** Fills in defaults for a user system's optional fields. `where` is the prefix for errors from its `deploy`. */
export function withSystemDefaults(system: UserSystem, where = system.name): System {
  const definedFields = Object.fromEntries(Object.entries(system).filter(([, value]) => value !== undefined));
  const withDefaults = { ...DEFAULTS, ...(definedFields as unknown as UserSystem) };
  const safeDeploy = (options: DeployOptions) => checkedDeploy(() => system.deploy(options), where);
  const parameters: AnyParameterValues = readParameters(withDefaults.parameters, {}, withDefaults.name);
  const workload = Object.keys(withDefaults.serves)[0] ?? '';
  const defaultDeployment = deploy(
    { ...withDefaults, deploy: safeDeploy },
    { workload, bugs: new Set(), parameters },
  );
  const [mistake] = [
    ...(defaultDeployment.kind === 'programs' ? [] : processMistakes(defaultDeployment.deployment)),
    ...patternMistakes('weaknesses()', withDefaults.weaknesses?.(parameters), WEAKNESSES),
    ...patternMistakes('upstreamBugs()', withDefaults.upstreamBugs?.(parameters), UPSTREAM_BUGS),
  ];
  if (mistake !== undefined) throw new UsageError(`${where}: ${mistake}`);
  // Add a `version` parameter if any program is looked up by name, because it could then come from another installation.
  const hasVersions =
    defaultDeployment.kind === 'servers' &&
    defaultDeployment.deployment.requires?.some(({ binary }) => !binary.startsWith('/'));
  const version = hasVersions &&
    !('version' in withDefaults.parameters) && { version: SERVER_PARAMETERS.version };
  return {
    worlds: worldsFor(defaultDeployment),
    ...withDefaults,
    parameters: { ...withDefaults.parameters, ...version },
    deploy: safeDeploy,
  };
}

function processMistakes(deployment: Pick<ProcessDeployment, 'processes' | 'roles'>): string[] {
  const nodes = deployment.roles ? nodesIn(topologyOf(deployment.roles, 0)) : ['n1'];
  return nodes
    .flatMap((node) => unknownFields('processes()', sampleProcesses(deployment, node, nodes), PROCESSES))
    .map(({ message }) => message);
}

/** A pattern with an unknown field would excuse too much, and a pattern with an unknown fault would never match. */
function patternMistakes(
  what: string,
  patterns: readonly FailurePattern[] | undefined,
  fields: Fields,
): string[] {
  const faults = FAULT_KINDS.flatMap((kind) => findFaultDeclaration(kind)?.finding?.[1] ?? []);
  return [
    ...unknownFields(what, patterns, fields).map(({ message }) => message),
    ...(patterns ?? [])
      .flatMap(({ after = [], without = [] }) => [after, without].flat())
      .filter((name) => !faults.includes(name) && !name.endsWith(' (maintenance)'))
      .map((name) => `${what} names the unknown fault "${name}"${didYouMean(name, faults)}`),
  ];
}
