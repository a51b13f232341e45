import { UsageError } from '../../../core/errors/usage-error.ts';
import { type System, worldsOf } from '../../../core/world/system.ts';
import type { WorldKind } from '../../../core/world/world.ts';
import { registry } from '../../../run/registry.ts';
import { registryWith } from '../../../run/user-files/registry-with.ts';
import { isPath } from '../../../run/user-files/user-module.ts';
import { choose } from '../../flags/choose.ts';

/** Lists the built-in systems that can run in a world. */
export function builtInSystems(world: WorldKind): System[] {
  return Object.values(registry.systems).filter((system) => worldsOf(system).includes(world));
}

/** Resolves the arguments of `momus doctor`: names of built-in systems for this world, and paths of the user's modules. */
export async function namedSystems(names: readonly string[], world: WorldKind): Promise<System[]> {
  const builtInNames = builtInSystems(world).map(({ name }) => name);
  const systems: System[] = [];
  for (const name of new Set(names)) {
    const system = (
      await registryWith({ system: isPath(name) ? name : choose(name, builtInNames, 'doctor') })
    ).systems[name];
    if (system === undefined)
      throw new UsageError(`${name}: has function tests; name a module that exports a system`);
    systems.push(system);
  }
  return systems;
}
