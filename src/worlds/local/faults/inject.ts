import type { Fault } from '../../../core/faults/fault.ts';
import { healBy } from '../../../core/faults/healing.ts';
import { FIXED_MEMBERS, notCarriedOut, refuseForeign } from '../../../core/faults/worlds.ts';
import type { MemberOperator } from '../../../core/world/process-deployment.ts';
import { type FaultyProcesses, performOnProcesses } from '../../servers/process-faults.ts';
import type { LinuxRun } from '../run.ts';

/** Targets of faults: the nodes of a run, or hosts that are added while it goes on. */
export interface FaultyNodes extends Pick<LinuxRun, 'clock' | 'disk' | 'lie'> {
  readonly diskTrouble: Pick<LinuxRun['diskTrouble'], 'inject'>;
  readonly network: Pick<LinuxRun['network'], 'inject'>;
  readonly cluster: FaultyProcesses;
  /** Absent where members are fixed. */
  readonly operator?: MemberOperator | undefined;
}

/** Performs a fault of each kind; the answer says what came of it. */
export async function perform(run: FaultyNodes, fault: Fault): Promise<unknown> {
  refuseForeign('linux', fault);
  run.diskTrouble.inject(fault);
  switch (fault.kind) {
    case 'network/cut':
    case 'network/heal':
    case 'network/shape':
    case 'network/unshape':
    case 'network/reset':
      return run.network.inject(fault);
    case 'clock/step':
      return run.clock(fault.node).step(fault.by);
    case 'clock/drift':
      return run.clock(fault.node).drift(fault.ppm);
    case 'clock/strobe':
      return run.clock(fault.node).strobe(fault.by, fault.period, fault.lasts);
    case 'clock/reset':
      return run.clock(fault.node).reset();
    case 'process/kill':
    case 'process/start':
    case 'process/pause':
    case 'process/resume':
      return performOnProcesses(run.cluster, fault);
    case 'process/lie':
      return run.lie(fault.node, { lies: fault.lies, share: fault.share });
    case 'process/honest':
      return run.lie(fault.node, null);
    case 'members/leave':
    case 'members/join':
      if (run.operator === undefined) throw new Error(FIXED_MEMBERS);
      return run.operator.want(fault.node, fault.kind === 'members/join');
    case 'disk/lose-unsynced': {
      // Processes that wait for the disk end only once its power is gone.
      const killed = run.cluster.kill(fault.node);
      const [loss] = await Promise.all([run.disk(fault.node).losePower(fault.fate), killed]);
      return loss;
    }
    case 'disk/bit-flip':
      return (await run.disk(fault.node).flipBit(fault.file)) ?? 'no such file';
    case 'disk/eio':
      return run.disk(fault.node).change({ eio: fault.probability });
    case 'disk/enospc':
      return run.disk(fault.node).change({ full: true });
    case 'disk/slow':
      return run.disk(fault.node).change({ slow: fault.fsync });
    case 'disk/heal':
      return run.disk(fault.node).heal();
    default:
      return notCarriedOut(fault);
  }
}

/** Undoes every fault. A node that does not come back by itself is reported, and is no failure of the run. */
export function healAll(run: LinuxRun): Promise<unknown> {
  const { network, clocks, disks, diskTrouble, cluster, operator } = run;
  return healBy<'linux'>({
    'network/heal': () => network.heal(),
    'network/unshape': null,
    'clock/reset': () => {
      for (const clock of clocks.values()) clock.reset();
    },
    async 'disk/heal'() {
      for (const disk of disks.values()) await disk.heal();
      diskTrouble.healAll();
    },
    async 'process/resume'() {
      for (const { processes } of cluster.all()) await processes.resume();
    },
    'process/honest': () => run.stopLies(),
    'members/join': () => operator?.wantAll(),
    async 'process/start'() {
      for (const [node, why] of await cluster.recover())
        run.report({ f: 'process/not-ready', node: node === '' ? undefined : node, value: why });
    },
  });
}
