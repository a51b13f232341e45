import { resolve } from 'node:path';
import { LINUX_DEFAULTS } from '../../core/spec/test-spec.ts';
import { nodeProgramsDeployment } from '../../worlds/local/nodes/deployment.ts';
import { linuxWorld } from '../../worlds/local/world.ts';
import { nodeCommand } from '../perform/node-command.ts';
import { isPath } from '../user-files/user-module.ts';
import { withClientPrograms } from './with-client-programs.ts';
import { withLineFiles } from './with-line-files.ts';
import type { WorldMaker } from './world-factory.ts';

/** Real servers on this machine. */
export const servers: WorldMaker<'servers'> = withClientPrograms((deployment, setting) => {
  const { resolved, nodes, random, faults, folder = null, signal } = setting;
  const { spec, system } = resolved;
  const { clientNetwork, disk, capture } = spec.linux ?? LINUX_DEFAULTS;
  return linuxWorld({
    fileSystem: spec.fileSystem,
    deployment: withLineFiles(deployment, setting),
    nodes,
    random,
    faults,
    versions: setting.versions,
    folder,
    signal,
    capture,
    system: system.name,
    faultyClients: clientNetwork === 'faulty',
    plainDisks: disk === 'plain',
    timeout: spec.timeout,
  });
});

/** Actors as real processes: one Node.js process per node. */
export const programsAsProcesses: WorldMaker<'programs'> = (deployment, setting) => {
  const { resolved, random } = setting;
  const { spec, systemParameters } = resolved;
  const asProcesses = nodeProgramsDeployment({
    deployment,
    command: nodeCommand(),
    system: isPath(spec.system) ? resolve(spec.system) : spec.system,
    workload: spec.workload,
    bugs: spec.bugs,
    parameters: systemParameters,
    seed: String(random.fork('programs').uint32()),
    transport: (spec.linux ?? LINUX_DEFAULTS).transport,
    clock: 'libc',
  });
  return servers(asProcesses, setting);
};
