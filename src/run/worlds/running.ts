import { requirePackages } from '../../worlds/local/npm-packages.ts';
import { remoteWorld } from '../../worlds/remote/world.ts';
import { withClientPrograms } from './with-client-programs.ts';
import type { WorldMaker } from './world-factory.ts';

/** Servers that Momus starts on the user's remote hosts. */
export const startedServers: WorldMaker<'servers'> = withClientPrograms((deployment, setting) => {
  const { resolved, nodes, random, folder = null, signal } = setting;
  const { hosts = [], timeout } = resolved.spec;
  requirePackages(resolved.system.name, deployment.npm);
  return remoteWorld({ deployment, nodes, hosts, random, folder, timeout, signal });
});
