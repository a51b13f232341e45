// The process that runs one actor in the linux world. It restarts after every crash, so it keeps its imports small.

import { deploy } from '../../core/world/deploy.ts';
import type { System } from '../../core/world/system.ts';
import { hostNode } from '../../worlds/local/nodes/host.ts';
import type { NodeTask } from '../../worlds/local/nodes/task.ts';
import { exportedBy, isPath } from '../user-files/user-module.ts';

const task: NodeTask = JSON.parse(process.argv[2]!);
const system = isPath(task.system) ? ((await exportedBy(task.system)) as System) : await builtIn(task.system);
const { kind, deployment } = deploy(system, {
  workload: task.workload,
  bugs: new Set(task.bugs),
  parameters: task.parameters,
});
if (kind !== 'programs') throw new Error(`${task.system} deploys servers, not actors`);
await hostNode(deployment, task);

async function builtIn(name: string) {
  const { simSystems } = await import('../../systems/algorithms/registry.ts');
  return simSystems[name]!;
}
