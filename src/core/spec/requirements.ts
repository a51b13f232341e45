import { UsageError } from '../errors/usage-error.ts';
import { deploy } from '../world/deploy.ts';
import { type AnyParameterValues, readParameters } from '../world/parameters.ts';
import type { NpmPackage, ProcessDeployment, ServerBinary } from '../world/process-deployment.ts';
import type { System } from '../world/system.ts';

/** The programs and packages that a system may need, across its default parameters and every value of each choice parameter. */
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
    binaries: [...new Map(binaries.map((item) => [item.binary, item])).values()],
    npm: [...new Map(npm.map((item) => [item.name, item])).values()],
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
    // Skip a choice that is valid only in combination with another parameter.
    if (error instanceof UsageError) return [];
    throw error;
  }
}
