import { UsageError } from '../../core/errors/usage-error.ts';
import { deploy } from '../../core/world/deploy.ts';
import { MISPLACED_ROLLBACK } from '../../core/world/maintenance-rules.ts';
import type { MessageDeployment } from '../../core/world/message-deployment.ts';
import { type AnyParameterValues, readParameters } from '../../core/world/parameters.ts';
import type { ProcessDeployment } from '../../core/world/process-deployment.ts';
import type { Roles } from '../../core/world/roles.ts';
import { SERVER_PARAMETERS } from '../../core/world/server-parameters.ts';
import type { DeployOptions, SimDeployment, System } from '../../core/world/system.ts';
import { worldsFor } from '../worlds/table.ts';
import { checkedDeploy } from './checked-deploy.ts';
import { unknownServerFields, warnOnce, weaknessMistakes } from './server-fields.ts';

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
  if ('permitsRollback' in system) throw new UsageError(`${where}: ${MISPLACED_ROLLBACK}`);
  const definedFields = Object.fromEntries(Object.entries(system).filter(([, value]) => value !== undefined));
  const withDefaults = { ...DEFAULTS, ...(definedFields as unknown as UserSystem) };
  const safeDeploy = (options: DeployOptions) => checkedDeploy(() => system.deploy(options), where);
  const parameters: AnyParameterValues = readParameters(withDefaults.parameters, {}, withDefaults.name);
  const workload = Object.keys(withDefaults.serves)[0] ?? '';
  const defaultDeployment = deploy(
    { ...withDefaults, deploy: safeDeploy },
    { workload, bugs: new Set(), parameters },
  );
  const unknown =
    defaultDeployment.kind === 'servers' ? unknownServerFields(system, defaultDeployment.deployment) : [];
  for (const problem of unknown) warnOnce(`${where}: ignored: ${problem}`);
  const [mistake] = weaknessMistakes(withDefaults.weaknesses?.(parameters) ?? []);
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
