import type { NodeId } from '../../../core/faults/fault.ts';
import type { CrashSites, Step } from '../../../core/world/crash-points.ts';
import type { Simulation } from '../simulation.ts';
import { isAimedAt, type MachineEvent, observeMachine } from './machine-events.ts';

type PartialStep = Pick<Step, 'what' | 'usesDisk' | 'nth'>;

/** Calls `onStep` after each step of a host, at the moment when a fault aimed at that step would be injected. This does not change the run. */
export function crashSitesOf(sim: Simulation, onStep: (step: Step) => void): CrashSites {
  const { machines } = sim;
  const pending = new Map<NodeId, PartialStep>();
  let responses = 0;

  const add = (host: NodeId, part: PartialStep) => {
    const earlier = pending.get(host);
    const preferred = earlier?.usesDisk && !part.usesDisk ? earlier : part;
    pending.set(host, { ...preferred, nth: earlier?.nth ?? part.nth });
    if (earlier !== undefined) return;
    machines.afterCall(() => {
      const step = { ...pending.get(host)!, host, time: sim.now, responses };
      pending.delete(host);
      onStep(step);
    });
  };

  machines.watch((machine) => {
    let time = -1;
    let nth = 0;
    return observeMachine(machine, (event) => {
      if (!isAimedAt('any', event)) return;
      nth = sim.now === time ? nth + 1 : 1;
      time = sim.now;
      if (event.call === 'response') responses++;
      add(machine.id, { what: describeEvent(event), usesDisk: event.call !== 'response', nth });
    });
  });

  return {
    note: (host, what) => add(host, { what, usesDisk: false, nth: undefined }),
    statesOf(host) {
      const { digests, isComplete } = machines.get(host)!.disk.crashStates();
      return { digests, isBounded: !isComplete };
    },
    crash(node, state) {
      const machine = machines.get(node)!;
      machine.gone = true;
      machines.noteKill(node);
      // Reset the connections, so that pending operations fail immediately instead of hanging.
      machine.kill(true);
      return machine.disk.losePower('subset', state);
    },
    restore(node) {
      machines.get(node)!.gone = false;
    },
  };
}

function describeEvent(event: MachineEvent): string {
  switch (event.call) {
    case 'write':
      return `a write to ${event.file}`;
    case 'sync':
      return `a write to a mapping of ${event.file}`;
    case 'truncate':
      return `the truncation of ${event.file}`;
    case 'create':
      return `the creation of ${event.file}`;
    case 'remove':
      return `the removal of ${event.file}`;
    case 'rename':
      return `the rename of ${event.file} to ${event.to}`;
    case 'synced':
      return event.file === '' ? 'a sync' : `a sync of ${event.file}`;
    default:
      return 'a response';
  }
}
