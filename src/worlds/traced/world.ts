import { join } from 'node:path';
import type { World } from '../../core/world/world.ts';
import { commandsWith } from '../local/programs/required.ts';
import { type ServersOptions, serversWorld } from '../node/servers/servers-world.ts';
import type { Simulation } from '../sim/simulation.ts';
import type { VirtualKernel } from './kernel/machine.ts';
import { type RunState, runStateOf } from './kernel/run-state.ts';
import { rejectHiddenServers } from './out-of-sight.ts';
import { newRunFolder, removeRunFolder } from './run-folder.ts';
import type { Scheduling } from './schedule/scheduling.ts';
import type { TracedRun } from './snapshot/traced-run.ts';
import { pinToCore } from './trace/core.ts';
import { adoptOrphans } from './trace/subreaper.ts';
import { TracedServers } from './traced-servers.ts';

export interface VirtualOptions extends Omit<ServersOptions, 'machine'> {
  readonly scheduling?: Scheduling;
  /** Receives the parts of the run that snapshots need. */
  readonly onTraced?: ((run: TracedRun) => void) | undefined;
}

/** The world of unmodified Linux servers in virtual time. The seed determines everything. */
export function virtualWorld({ scheduling, onTraced, ...options }: VirtualOptions): World {
  rejectHiddenServers(options.deployment.requires);
  const folder = newRunFolder();
  const findCommand = commandsWith(options.deployment.requires);
  const unpinCpu = pinToCore();
  let stopReapingOrphans = () => {};
  let state: RunState | undefined;
  let sim: Simulation | undefined;
  const kernels: VirtualKernel[] = [];
  const world = serversWorld({
    ...options,
    machine(nodeOptions) {
      state = runStateOf(nodeOptions.sim);
      sim = nodeOptions.sim;
      const kernelOptions = { folder: join(folder, nodeOptions.site.id), ...scheduling };
      const servers = new TracedServers(nodeOptions, kernelOptions, findCommand);
      kernels.push(servers.machine);
      return servers;
    },
  });
  const run: TracedRun = { sim: sim!, kernels, folder, keepsFolder: false, unpinCpu };
  onTraced?.(run);
  return {
    ...world,
    kind: 'virtual',
    async start() {
      stopReapingOrphans = adoptOrphans();
      state!.isBooting = true;
      await world.start();
      state!.isBooting = false;
    },
    async stop() {
      try {
        const { counts, files } = await world.stop();
        return { counts: { ...counts, ...state?.counts }, files };
      } finally {
        stopReapingOrphans();
        run.unpinCpu();
        if (!run.keepsFolder) removeRunFolder(folder);
      }
    },
  };
}
