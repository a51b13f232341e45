import { UsageError } from '../errors/usage-error.ts';
import { deploy } from '../world/deploy.ts';
import { type AnyParameterValues, readParameters } from '../world/parameters.ts';
import type { NpmPackage, ProcessDeployment, ServerBinary } from '../world/process-deployment.ts';
import type { System } from '../world/system.ts';

/** Programs and packages that a system needs, with its defaults and with each choice of each parameter. */
export interface Requirements {
  readonly binaries: readonly ServerBinary[];
  readonly npm: readonly NpmPackage[];
  /** The Unix user that runs the servers. Default: root. */
  readonly user?: string | undefined;
}

export function requirementsOf(system: System): Requirements {
  const defaults: AnyParameterValues = readParameters(system.parameters, {}, system.name);
  const variants = Object.entries(system.parameters).flatMap(([name, parameter]) =>
    parameter.type === 'choice' ? parameter.of.map((value) => ({ ...defaults, [name]: value })) : [],
  );
  const deployments = [defaults, ...variants].flatMap((parameters) => deployedWith(system, parameters));
  const binaries = deployments.flatMap(({ requires = [] }) => requires);
  const npm = deployments.flatMap((deployment) => deployment.npm ?? []);
  return {
    binaries: [...new Map(binaries.map((one) => [one.binary, one])).values()],
    npm: [...new Map(npm.map((one) => [one.name, one])).values()],
    user: deployments.find(({ user }) => user !== undefined)?.user,
  };
}

function deployedWith(
  system: System,
  parameters: AnyParameterValues,
): Pick<ProcessDeployment, 'requires' | 'npm' | 'user'>[] {
  const workload = Object.keys(system.serves)[0] ?? '';
  try {
    const { kind, deployment } = deploy(system, { workload, bugs: new Set(), parameters });
    return kind === 'programs' ? [] : [deployment];
  } catch (error) {
    // This choice is valid only in combination with another parameter.
    if (error instanceof UsageError) return [];
    throw error;
  }
}
