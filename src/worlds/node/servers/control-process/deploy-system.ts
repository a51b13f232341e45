import { pathToFileURL } from 'node:url';
import type { ProcessDeployment } from '../../../../core/world/process-deployment.ts';
import type { DeployOptions, System } from '../../../../core/world/system.ts';
import { comparingDeployment } from '../../../servers/comparing-deployment.ts';
import type { ControlTask } from './protocol.ts';

type Exports = Readonly<Record<string, unknown>>;

/** Imports the module that declares the system, and calls the system's `deploy` for this task. */
export async function deployedFor(task: ControlTask): Promise<ProcessDeployment> {
  const exports: Exports = await import(pathToFileURL(task.module).href);
  const system = systemIn(exports, task.system) ?? systemIn((exports.default ?? {}) as Exports, task.system);
  if (system === undefined) throw new Error(`${task.module} exports no system "${task.system}"`);
  const { workload, bugs, parameters, changesMembers } = task;
  const options = { workload, bugs: new Set(bugs), parameters, changesMembers } as DeployOptions;
  return comparingDeployment(system, options, system.deploy(options) as ProcessDeployment);
}

/** Finds a system by name among a module's exports. */
function systemIn(exports: Exports, name: string): System | undefined {
  const exported = Object.values(exports) as (Partial<System> | null | undefined)[];
  return exported.find((value) => value?.name === name && typeof value.deploy === 'function') as
    | System
    | undefined;
}
