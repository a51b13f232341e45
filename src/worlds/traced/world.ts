import { join } from 'node:path';
import type { World } from '../../core/world/world.ts';
import { commandsWith } from '../local/programs/required.ts';
import { type ServersOptions, serversWorld } from '../node/servers/servers-world.ts';
import { type RunState, runStateOf } from './kernel/run-state.ts';
import { refuseOutOfSight } from './out-of-sight.ts';
import { newRunFolder, removeRunFolder } from './run-folder.ts';
import type { Scheduling } from './schedule/scheduling.ts';
import { stayOnCore } from './trace/core.ts';
import { ignoreStops } from './trace/libc.ts';
import { TracedServers } from './traced-servers.ts';

export interface VirtualOptions extends Omit<ServersOptions, 'machine'> {
  readonly scheduling?: Scheduling;
}

/** Any Linux programs as servers, unmodified, in virtual time: everything in a run follows from its seed. */
export function virtualWorld({ scheduling, ...options }: VirtualOptions): World {
  refuseOutOfSight(options.deployment.requires);
  const folder = newRunFolder();
  const findCommand = commandsWith(options.deployment.requires);
  ignoreStops();
  const leaveCore = stayOnCore();
  let state: RunState | undefined;
  const world = serversWorld({
    ...options,
    machine(one) {
      state = runStateOf(one.sim);
      return new TracedServers(one, { folder: join(folder, one.site.id), ...scheduling }, findCommand);
    },
  });
  return {
    ...world,
    kind: 'virtual',
    async stop() {
      try {
        const { counts } = await world.stop();
        return { counts: { ...counts, ...state?.counts } };
      } finally {
        leaveCore();
        removeRunFolder(folder);
      }
    },
  };
}
