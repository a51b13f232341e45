import { deploy } from '../../core/world/deploy.ts';
import type { MessageDeployment } from '../../core/world/message-deployment.ts';
import { type AnyParameterValues, readParameters } from '../../core/world/parameters.ts';
import type { ProcessDeployment } from '../../core/world/process-deployment.ts';
import { SERVER_PARAMETERS } from '../../core/world/server-parameters.ts';
import type { DeployOptions, SimDeployment, System } from '../../core/world/system.ts';
import { worldsFor } from '../worlds/table.ts';
import { checkedDeploy } from './checked-deploy.ts';

/** A user-defined system: a `System` whose descriptive fields are optional. */
export type UserSystem = Omit<System, 'lecture' | 'how' | 'sources' | 'bugs' | 'parameters' | 'deploy'> &
  Partial<Pick<System, 'lecture' | 'how' | 'sources' | 'bugs' | 'parameters'>> & {
    deploy(options: DeployOptions): UserDeployment;
  };

/** `greetings?: undefined` discriminates the union, so that editors can infer which kind of deployment is meant. */
type UserDeployment =
  | MessageDeployment
  | ((SimDeployment | ProcessDeployment) & { readonly greetings?: undefined });

const DEFAULTS = {
  lecture: 'case studies',
  how: [],
  sources: [],
  bugs: {},
  parameters: {},
} as const;

/** Fills in defaults for a user system's optional fields. `where` is the prefix for errors from its `deploy`. */
export function wholeSystem(system: UserSystem, where = system.name): System {
  const given = Object.fromEntries(Object.entries(system).filter(([, value]) => value !== undefined));
  const whole = { ...DEFAULTS, ...(given as unknown as UserSystem) };
  const checked = (options: DeployOptions) => checkedDeploy(() => system.deploy(options), where);
  const parameters: AnyParameterValues = readParameters(whole.parameters, {}, whole.name);
  const workload = Object.keys(whole.serves)[0] ?? '';
  const usual = deploy({ ...whole, deploy: checked }, { workload, bugs: new Set(), parameters });
  // Programs that are found by name can come from another installation.
  const hasVersions =
    usual.kind === 'servers' && usual.deployment.requires?.some(({ binary }) => !binary.startsWith('/'));
  const version = hasVersions && !('version' in whole.parameters) && { version: SERVER_PARAMETERS.version };
  return {
    worlds: worldsFor(usual),
    ...whole,
    parameters: { ...whole.parameters, ...version },
    deploy: checked,
  };
}
