import type { Fault, NodeId } from '../../../core/faults/fault.ts';
import { healBy } from '../../../core/faults/healing.ts';
import { NO_SINGLE_PROCESS } from '../../../core/faults/kinds.ts';
import type { LiePolicy } from '../../../core/faults/lie.ts';
import type { SingleProcessFault } from '../../../core/faults/single-process.ts';
import {
  assertFaultSupported,
  NO_BYZANTINE_REASON,
  NO_MAINTENANCE,
  unhandledFault,
} from '../../../core/faults/worlds.ts';
import type { DiskFaultLog } from '../../../core/ledger/disk-fault-log.ts';
import type { MemberOperator } from '../../../core/world/process-deployment.ts';
import type { Maintainer } from '../../servers/maintainer.ts';
import { changeMembers, type FaultyProcesses, performOnProcesses } from '../../servers/process-faults.ts';
import type { NodeClock } from '../clock/clock.ts';
import type { NodeDisk } from '../disk/disk.ts';
import type { Testbed } from '../testbed.ts';

/** The target of fault injection: the cluster of a spec test, or the hosts of a function test. */
export interface FaultTarget {
  readonly testbed: Testbed;
  readonly cluster: FaultyProcesses;
  readonly diskFaults: DiskFaultLog;
  /** Absent if membership is fixed. */
  readonly operator?: MemberOperator | undefined;
  /** Absent for the hosts of a function test. */
  readonly maintainer?: Maintainer | undefined;
  clock(node: NodeId): NodeClock;
  disk(node: NodeId): NodeDisk;
  /** Makes a node Byzantine, or honest again if `policy` is null. Absent if the deployment does not support that. */
  lie?(node: NodeId, policy: LiePolicy | null): Promise<void>;
  stopLies?(): Promise<void>;
  /** Absent for the hosts of a function test. */
  strikeProcess?(fault: SingleProcessFault): Promise<string>;
  restoreAll?(): Promise<unknown>;
  resumeAll(): Promise<unknown>;
  restartAll(): Promise<unknown>;
}

/** Injects a fault and returns its effect. */
export async function inject(run: FaultTarget, fault: Fault): Promise<unknown> {
  assertFaultSupported('linux', fault);
  run.diskFaults.inject(fault);
  switch (fault.kind) {
    case 'network/cut':
    case 'network/heal':
    case 'network/shape':
    case 'network/unshape':
    case 'network/reset':
      return run.testbed.network.inject(fault);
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
    case 'process/kill-one':
    case 'process/pause-one':
    case 'process/restore':
      if (run.strikeProcess === undefined) throw new Error(NO_SINGLE_PROCESS);
      return run.strikeProcess(fault);
    case 'process/lie':
    case 'process/honest':
      if (run.lie === undefined) throw new Error(NO_BYZANTINE_REASON);
      return run.lie(
        fault.node,
        fault.kind === 'process/lie' ? { lies: fault.lies, share: fault.share } : null,
      );
    case 'members/leave':
    case 'members/join':
      return changeMembers(run.operator, fault);
    case 'maintenance/run':
    case 'maintenance/restart':
    case 'maintenance/upgrade':
    case 'maintenance/wipe':
    case 'maintenance/procedure':
      if (run.maintainer === undefined) throw new Error(NO_MAINTENANCE);
      return run.maintainer.begin(fault);
    case 'disk/lose-unsynced': {
      // Do not await the kill first: processes blocked on the disk exit only after the power loss.
      const killed = run.cluster.kill(fault.node);
      const [loss] = await Promise.all([run.disk(fault.node).losePower(fault.fate), killed]);
      return loss;
    }
    case 'disk/bit-flip':
      return (await run.disk(fault.node).corrupt('bit-flip', fault.file)) ?? 'no such file';
    case 'disk/corrupt':
      return (await run.disk(fault.node).corrupt(fault.how, fault.file)) ?? 'no such file';
    case 'disk/eio':
      return run.disk(fault.node).change({ eio: fault.probability });
    case 'disk/enospc':
      return run.disk(fault.node).change({ full: true });
    case 'disk/slow':
      return run.disk(fault.node).change({ slow: fault.fsync });
    case 'disk/heal':
      return run.disk(fault.node).heal();
    default:
      return unhandledFault(fault);
  }
}

/** Undoes every fault. */
export function healAll(run: FaultTarget): Promise<unknown> {
  const { network, clocks, disks } = run.testbed;
  return healBy<'linux'>({
    'network/heal': () => network.heal(),
    'network/unshape': null,
    'clock/reset': () => {
      for (const clock of clocks.values()) clock.reset();
    },
    async 'disk/heal'() {
      await Promise.all([...disks.values()].map((disk) => disk.heal()));
      run.diskFaults.healAll();
    },
    'process/resume': () => run.resumeAll(),
    'process/restore': () => run.restoreAll?.(),
    'process/honest': () => run.stopLies?.(),
    'members/join': () => run.operator?.wantAll(),
    'process/start': () => run.restartAll(),
  });
}
