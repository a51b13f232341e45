import type { Fault, NodeId } from '../../../core/faults/fault.ts';
import { healBy } from '../../../core/faults/healing.ts';
import { assertFaultSupported, NO_POWER_LOSS_REASON, unhandledFault } from '../../../core/faults/worlds.ts';
import { changeMembers, performOnProcesses } from '../../servers/process-faults.ts';
import type { RemoteHosts } from '../remote-hosts.ts';
import type { ServersRun } from '../servers-run.ts';
import { clockScript, MAX_DRIFT, RESET_CLOCK, skewIn } from './clock.ts';
import { EMPTY_DISK, fillDisk } from './disk.ts';

/** A fault of a host's network, clock or disk, which works regardless of who started its processes. */
export type HostFault = Extract<
  Fault,
  { readonly kind: `network/${string}` | `clock/${string}` | 'disk/enospc' | 'disk/heal' }
>;

/** Returns a directory on the file system that `disk/enospc` should fill, or undefined if none is configured for the host. */
type DataOf = (node: NodeId) => string | undefined;

/** Injects a fault into servers that Momus has started, and returns its effect. */
export async function inject(run: ServersRun, fault: Fault): Promise<unknown> {
  assertFaultSupported('running', fault);
  run.diskFaults.inject(fault);
  switch (fault.kind) {
    case 'process/kill':
    case 'process/start':
    case 'process/pause':
    case 'process/resume':
      return performOnProcesses(run.cluster, fault);
    case 'process/kill-one':
    case 'process/pause-one':
    case 'process/restore':
      return run.cluster.node(fault.node).processes.strike(fault);
    case 'members/leave':
    case 'members/join':
      return changeMembers(run.operator, fault);
    case 'maintenance/run':
    case 'maintenance/restart':
      return run.maintainer.begin(fault);
    case 'disk/lose-unsynced':
      throw new Error(NO_POWER_LOSS_REASON);
    default:
      return injectOnHosts(run.hosts, fault, (node) => run.cluster.node(node).location.data);
  }
}

/** Undoes every fault. */
export function healAll(run: ServersRun): Promise<unknown> {
  return healBy<'running'>({
    'network/heal': () => healHosts(run.hosts, (node) => run.cluster.node(node).location.data),
    'network/unshape': null,
    'clock/reset': null,
    'disk/heal': () => run.diskFaults.healAll(),
    'process/resume': () => run.resumeAll(),
    'process/restore': () => Promise.all(run.cluster.all().map(({ processes }) => processes.restore())),
    'members/join': () => run.operator?.wantAll(),
    'process/start': () => run.restartAll(),
  });
}

/** Injects a network, clock or disk fault, for spec tests and function tests alike. */
export async function injectOnHosts(hosts: RemoteHosts, fault: HostFault, dataOf?: DataOf): Promise<unknown> {
  const runOn = async (node: NodeId, script: string) => (await hosts.host(node).session.run(script)) || null;
  switch (fault.kind) {
    case 'network/cut':
    case 'network/heal':
    case 'network/shape':
    case 'network/unshape':
    case 'network/reset':
      return hosts.network.inject(fault);
    case 'clock/step':
      return skewIn(await runOn(fault.node, clockScript(['step', fault.by])));
    case 'clock/drift':
      if (Math.abs(fault.ppm) > MAX_DRIFT)
        throw new Error(`a clock of a machine can drift by at most ${MAX_DRIFT} ppm, not by ${fault.ppm}`);
      return runOn(fault.node, clockScript(['drift', fault.ppm]));
    case 'clock/strobe':
      return runOn(fault.node, clockScript(['strobe', fault.by, fault.period, fault.lasts]));
    case 'clock/reset':
      return skewIn(await runOn(fault.node, RESET_CLOCK));
    case 'disk/enospc':
      return { left: Number(await runOn(fault.node, fillDisk(dataOf?.(fault.node) ?? ''))) };
    case 'disk/heal':
      return runOn(fault.node, EMPTY_DISK);
    default:
      return unhandledFault(fault);
  }
}

/** Heals all links, clocks and disks. Returns the packet losses of the links. */
export async function healHosts(hosts: RemoteHosts, dataOf: DataOf): Promise<unknown> {
  const losses = await hosts.network.healAll();
  for (const { id: node } of hosts.all()) {
    if (hosts.can('clock/reset') === true) await injectOnHosts(hosts, { kind: 'clock/reset', node });
    if (dataOf(node) !== undefined && hosts.can('disk/heal') === true)
      await injectOnHosts(hosts, { kind: 'disk/heal', node });
  }
  return losses;
}
