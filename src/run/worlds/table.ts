import { UsageError } from '../../core/errors/usage-error.ts';
import type { Deployed, DeploymentKind } from '../../core/world/deploy.ts';
import { MESSAGE_WORLDS } from '../../core/world/message-deployment.ts';
import { runsOnNode } from '../../core/world/node-script.ts';
import type { World, WorldKind } from '../../core/world/world.ts';
import type { WorldFactory, WorldMaker, WorldSetting } from './world-factory.ts';

/** For each world, the deployment kinds that it supports, with a lazy loader for each. */
export const WORLDS: Readonly<Record<WorldKind, WorldFactory>> = {
  sim: {
    programs: async () => (await import('./simulator.ts')).simulatedPrograms,
    servers: async () => (await import('./simulator.ts')).simulatedServers,
  },
  linux: {
    programs: async () => (await import('./linux.ts')).programsAsProcesses,
    servers: async () => (await import('./linux.ts')).servers,
  },
  virtual: {
    servers: async () => (await import('./virtual.ts')).virtualServers,
    messages: async () => (await import('./virtual.ts')).virtualMessages,
  },
  stdio: { messages: async () => (await import('./stdio.ts')).messages },
  running: {
    servers: async () => (await import('./running.ts')).startedServers,
  },
};

/** The world in which a deployment runs unless the spec names another. */
const DEFAULT_WORLDS: Readonly<Record<DeploymentKind, WorldKind>> = {
  programs: 'sim',
  servers: 'virtual',
  messages: MESSAGE_WORLDS[0],
};

/** The worlds that can run a deployment, with the default first. */
export function worldsFor(deployed: Deployed): readonly [WorldKind, ...WorldKind[]] {
  const defaultWorld = DEFAULT_WORLDS[deployed.kind];
  const others = (Object.keys(WORLDS) as WorldKind[]).filter(
    (world) => world !== defaultWorld && WORLDS[world][deployed.kind] !== undefined,
  );
  const isForNode = deployed.kind !== 'servers' || runsOnNode(deployed.deployment);
  return [defaultWorld, ...others.filter((world) => world !== 'sim' || isForNode)];
}

/** Creates a world of this kind for the deployment. Throws a `UsageError` if the world cannot run it. */
export async function openWorld<K extends DeploymentKind>(
  world: WorldKind,
  { kind, deployment }: Deployed<K>,
  setting: WorldSetting,
): Promise<World> {
  const load = WORLDS[world][kind] as (() => Promise<WorldMaker<K>>) | undefined;
  if (load === undefined)
    throw new UsageError(`${setting.resolved.system.name}: its ${kind} can't run in the ${world} world`);
  return (await load())(deployment, setting);
}
