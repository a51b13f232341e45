import { LEFT_OUT } from '../../../../histories/fault-events.ts';
import type { Aim } from '../../../core/faults/aim.ts';
import { resetClock, stepClock, strobeClock } from '../../../core/faults/clock.ts';
import { type DiskPolicy, HEALTHY_DISK } from '../../../core/faults/disk.ts';
import type { Fault, FaultOf, NodeId, RepairKind } from '../../../core/faults/fault.ts';
import { findFaultDeclaration } from '../../../core/faults/kinds.ts';
import { REPAIRS } from '../../../core/faults/repair.ts';
import { rollsBack } from '../../../core/faults/sabotage/disk-sabotage.ts';
import { LATE_LOSS } from '../../../core/faults/storage/disk-event.ts';
import { sparedBy } from '../../../core/faults/storage/file-pattern.ts';
import { NO_MAINTENANCE, unhandledFault } from '../../../core/faults/worlds.ts';
import type { Machine } from '../machine.ts';
import { resetConnections } from '../reset.ts';
import type { Simulation } from '../simulation.ts';
import { endCallFaults } from './call-faults.ts';
import { isTaken, methodFor } from './special-faults.ts';

/** Injects a fault and records it. Returns its outcome, which the history keeps. */
export function perform(sim: Simulation, fault: Fault): unknown {
  if (sim.isSpared && REPAIRS[fault.kind] === undefined) return LEFT_OUT;
  const answer = effectOf(sim, fault);
  sim.tracer?.injected(fault, answer);
  return answer;
}

/** Carries out a fault of any kind, without recording it. */
export function effectOf(sim: Simulation, fault: Fault): unknown {
  switch (fault.kind) {
    case 'network/cut':
      sim.clientCuts.cut(fault.grudge, fault.mode);
      return sim.network.cut(fault.grudge, fault.mode);
    case 'network/heal':
      sim.network.heal(fault.grudge);
      return sim.clientCuts.heal(fault.grudge);
    case 'network/shape':
      return sim.network.shape(fault.links, fault.policy);
    case 'network/unshape':
      endCallFaults(sim, fault.links);
      return sim.unshape(fault.links);
    case 'network/reset':
      return resetConnections(sim, fault.links);
    case 'members/leave':
    case 'members/join':
      return wantMember(sim, fault.node, fault.kind === 'members/join');
    case 'maintenance/run':
    case 'maintenance/restart':
    case 'maintenance/upgrade':
    case 'maintenance/wipe':
    case 'maintenance/procedure':
      throw new Error(NO_MAINTENANCE);
    default:
      return performOn(machineOf(sim, fault.node), sim, fault);
  }
}

type MachineFault = Exclude<
  Extract<Fault, { readonly node: NodeId }>,
  { readonly kind: `members/${string}` | `maintenance/${string}` }
>;

/** The repairs that `healAll` applies to each machine, in order. */
const MACHINE_REPAIRS: Readonly<Record<Extract<RepairKind, MachineFault['kind']>, true>> = {
  'clock/reset': true,
  'disk/heal': true,
  'process/honest': true,
  'process/resume': true,
  'process/restore': true,
  'process/start': true,
};

/** Undoes every fault. With `starts`, it also restarts the processes that are down. */
export function healAll(sim: Simulation, { starts } = { starts: true }): void {
  sim.tracer?.record({ what: 'healed' });
  sim.network.heal();
  sim.clientCuts.heal();
  sim.unshape();
  endCallFaults(sim);
  for (const member of [...sim.left]) wantMember(sim, member, true);
  for (const machine of sim.machines.values()) {
    for (const kind of Object.keys(MACHINE_REPAIRS) as (keyof typeof MACHINE_REPAIRS)[])
      if ((starts || kind !== 'process/start') && isTaken(kind, [machine]) === true)
        performOn(machine, sim, { kind, node: machine.id });
  }
}

/** Asks all nodes to add a member to the cluster or to remove it. How they agree on that is up to the system. */
function wantMember({ machines, left }: Simulation, member: NodeId, isWanted: boolean): void {
  if (isWanted) left.delete(member);
  else left.add(member);
  for (const machine of machines.values()) machine.wantMember?.(member, isWanted);
}

function machineOf({ machines }: Simulation, id: NodeId): Machine {
  const machine = machines.get(id);
  if (machine === undefined)
    throw new Error(`no node "${id}" in this simulation; it has ${[...machines.keys()].join(', ')}`);
  return machine;
}

function performOn(machine: Machine, sim: Simulation, fault: MachineFault): unknown {
  // A pause that was aimed before a response holds that response until the process resumes or dies.
  if (fault.kind === 'process/resume') machine.traffic.release(true);
  else if (findFaultDeclaration(fault.kind)?.process === 'killed') machine.traffic.release(false);
  switch (fault.kind) {
    case 'clock/step':
      machine.clock = stepClock(machine.clock, sim.now, fault.by);
      return;
    case 'clock/drift':
      return machine.drift(fault.ppm);
    case 'clock/strobe':
      machine.clock = strobeClock(machine.clock, sim.now, fault.by, fault.period, fault.lasts);
      return;
    case 'clock/reset':
      return setTrueClock(sim, machine);
    case 'process/kill':
      machine.gone ||= fault.forever === true;
      return injectFatal(machine, sim, fault, () => kill(machine)) ? 'killed' : 'was dead';
    case 'process/start':
      return machine.start() ? 'started' : 'was alive';
    case 'process/pause':
      if ((fault as Aim).site !== undefined && sim.machines.sites.stall(machine.id)) return 'stalled';
      return machine.pause() ? 'paused' : 'was dead';
    case 'process/resume': {
      const wasStalled = sim.machines.sites.resume(machine.id);
      return machine.resume() || wasStalled ? 'resumed' : 'was not paused';
    }
    case 'process/kill-one':
    case 'process/pause-one':
    case 'process/restore':
      return methodFor(fault.kind, machine)(fault);
    case 'process/lie':
      return methodFor(fault.kind, machine)({ lies: fault.lies, share: fault.share });
    case 'process/honest':
      return methodFor(fault.kind, machine)(null);
    case 'disk/lose-unsynced':
      return losePower(sim, machine, fault);
    case 'disk/bit-flip':
      return machine.disk.flipBit(fault.file) ?? 'no such file';
    case 'disk/corrupt':
      return machine.disk.corrupt(fault.how, fault.file) ?? 'no such file';
    case 'disk/eio':
      return changeDisk(machine, { eio: fault.probability, eioShare: fault.share });
    case 'disk/enospc':
      return changeDisk(machine, { full: true });
    case 'disk/slow':
      return changeDisk(machine, { slow: fault.fsync });
    case 'disk/heal': {
      changeDisk(machine, HEALTHY_DISK);
      const evicted = machine.disk.maybeEvict();
      return evicted.length === 0 ? undefined : { lost: evicted, afterFailedSync: evicted };
    }
    default:
      return unhandledFault(fault);
  }
}

function losePower(sim: Simulation, machine: Machine, fault: FaultOf<'disk/lose-unsynced'>): unknown {
  sim.testsPowerLoss = true;
  let isDelayed = false;
  const outcome = injectFatal(machine, sim, fault, () => {
    machine.kill(false);
    const value = machine.disk.losePower(
      fault.fate,
      fault.state,
      fault.spares ? sparedBy(fault.spares) : undefined,
    );
    // The next fault may trigger this delayed power loss. Report the loss in a separate event, so that it does not come between that
    // fault's invocation and completion.
    if (isDelayed) sim.at(sim.now, () => sim.observer({ f: LATE_LOSS, node: machine.id, value }));
    return value;
  });
  isDelayed = true;
  return outcome;
}

/** Injects a fatal fault immediately or, with `afterCalls`, once the program has made that many more file system calls. */
function injectFatal<T>(
  machine: Machine,
  { machines }: Simulation,
  { afterCalls }: { readonly afterCalls?: number },
  inject: () => T,
): T | 'soon' {
  const fatal = () => {
    machines.noteKill(machine.id);
    return machines.atomically(inject);
  };
  return afterCalls !== undefined && machine.strikeAfter?.(afterCalls, fatal) ? 'soon' : fatal();
}

/** Kills a machine's programs, and rolls its disk back if the disk is sabotaged that way. Returns false if no program was running. */
function kill(machine: Machine): boolean {
  const wasUp = machine.kill(true);
  if (!machine.gone && rollsBack(machine.disk.policy.sabotage)) machine.disk.losePower('lost');
  return wasUp;
}

function changeDisk({ disk }: Machine, change: Partial<DiskPolicy>): void {
  // Unlike a spread, this gives all changed policies one hidden class.
  disk.policy = Object.assign({}, disk.policy, change);
}

function setTrueClock(sim: Simulation, machine: Machine): void {
  machine.drift(0);
  machine.clock = resetClock(machine.clock, sim.now, sim.epoch);
}
