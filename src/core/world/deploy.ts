import { UsageError } from '../errors/usage-error.ts';
import type { MessageDeployment } from './message-deployment.ts';
import type { ProcessDeployment } from './process-deployment.ts';
import { totalSizeOf } from './roles.ts';
import { installationOf } from './server-parameters.ts';
import type { DeployOptions, SimDeployment, System } from './system.ts';

/** Deployments by their kinds. */
interface Deployments {
  /** Actors, which are written for the simulator. */
  readonly programs: SimDeployment;
  /** Real servers. */
  readonly servers: ProcessDeployment;
  /** Programs that exchange messages over stdin and stdout. */
  readonly messages: MessageDeployment;
}

export type DeploymentKind = keyof Deployments;

/** A deployment together with its kind. */
export type Deployed<K extends DeploymentKind = DeploymentKind> = {
  readonly [Kind in K]: { readonly kind: Kind; readonly deployment: Deployments[Kind] };
}[K];

/** Deploys a system, and infers the kind of the deployment from the methods that it has, so that authors need not declare it. */
export function deploy(system: System, options: DeployOptions): Deployed {
  const deployment = system.deploy(options);
  if ('program' in deployment) return { kind: 'programs', deployment };
  if ('greetings' in deployment) return { kind: 'messages', deployment };
  return { kind: 'servers', deployment: installed(system, options, sized(deployment)) };
}

/** Derives `nodes` from `roles`. A deployment may be a class instance. */
function sized(deployment: ProcessDeployment): ProcessDeployment {
  if (deployment.roles === undefined) return deployment;
  return Object.assign(Object.create(Object.getPrototypeOf(deployment)), deployment, {
    nodes: totalSizeOf(deployment.roles),
  });
}

function installed(system: System, options: DeployOptions, deployment: ProcessDeployment): ProcessDeployment {
  const installedIn = installationOf(system, options.parameters);
  if (installedIn === undefined) return deployment;
  if (!deployment.requires?.length)
    throw new UsageError(
      `${system.name}: the parameter "version" works only for a system that lists its programs in \`requires\``,
    );
  const requires = deployment.requires.map((required) => ({ ...required, installedIn }));
  return { ...deployment, requires };
}
