import { deploy } from '../../core/world/deploy.ts';
import type { MessageDeployment } from '../../core/world/message-deployment.ts';
import { type AnyParameterValues, readParameters } from '../../core/world/parameters.ts';
import type { ProcessDeployment } from '../../core/world/process-deployment.ts';
import type { DeployOptions, SimDeployment, System } from '../../core/world/system.ts';
import { worldsFor } from '../worlds/table.ts';
import { checkedDeploy } from './checked-deploy.ts';

/** A user-defined system: a `System` whose descriptive fields are optional. */
export type UserSystem = Omit<System, 'lecture' | 'how' | 'sources' | 'bugs' | 'parameters' | 'deploy'> &
  Partial<Pick<System, 'lecture' | 'how' | 'sources' | 'bugs' | 'parameters'>> & {
    deploy(options: DeployOptions): UserDeployment;
  };

/** Servers have no `greetings`, so that editors know which of the three kinds somebody writes. */
type UserDeployment =
  | MessageDeployment
  | ((SimDeployment | ProcessDeployment) & { readonly greetings?: undefined });

const NOT_EXPLAINED = {
  lecture: 'case studies',
  how: [],
  sources: [],
  bugs: {},
  parameters: {},
} as const;

/** The system with defaults for the fields that its author left out. `where` begins the error of a `deploy` that fails. */
export function wholeSystem(system: UserSystem, where = system.name): System {
  const given = Object.fromEntries(Object.entries(system).filter(([, value]) => value !== undefined));
  const whole = { ...NOT_EXPLAINED, ...(given as unknown as UserSystem) };
  const checked = (options: DeployOptions) => checkedDeploy(() => system.deploy(options), where);
  const parameters: AnyParameterValues = readParameters(whole.parameters, {}, whole.name);
  const workload = Object.keys(whole.serves)[0] ?? '';
  const usual = deploy({ ...whole, deploy: checked }, { workload, bugs: new Set(), parameters });
  return { worlds: worldsFor(usual), ...whole, deploy: checked };
}
