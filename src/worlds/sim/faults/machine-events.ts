import type { FaultEvent } from '../../../core/faults/aim.ts';
import { CLIENTS, type NodeId } from '../../../core/faults/fault.ts';
import type { DiskEvent } from '../../../core/faults/storage/disk-event.ts';
import type { Machine } from '../machine.ts';
import type { CallObserver, TrafficEvent } from '../traffic.ts';

export type MachineEvent = DiskEvent | TrafficEvent;

/** Observes the disk, the requests and the responses of a machine. Returns a function that stops observing. */
export function observeMachine(
  { disk, traffic }: Machine,
  observer: (event: MachineEvent) => void,
): () => void {
  disk.observers.add(observer);
  traffic.observers.add(observer);
  return () => {
    disk.observers.delete(observer);
    traffic.observers.delete(observer);
  };
}

/** Observes the calls that a machine makes to others. Returns a function that stops observing. */
export function observeCalls({ traffic }: Machine, observer: CallObserver): () => void {
  traffic.callObservers.add(observer);
  return () => void traffic.callObservers.delete(observer);
}

/** Observes the messages that a machine sends to other nodes. Returns a function that stops observing. */
export function observeSends({ id, traffic }: Machine, observer: () => void): () => void {
  const onSend = (peer: NodeId) => {
    if (peer !== id && peer !== CLIENTS) observer();
  };
  traffic.sendObservers.add(onSend);
  return () => void traffic.sendObservers.delete(onSend);
}

/** Whether this event triggers a fault that is aimed at `on`. */
export function isAimedAt(on: FaultEvent, event: MachineEvent): boolean {
  switch (event.call) {
    case 'request':
    case 'lost':
      return false;
    case 'response':
      return on === 'response' || on === 'any' || (on === 'before-response' && event.isFirst);
    case 'sync':
      return on === 'before-sync' || (on === 'any' && event.hasMappedWrites === true);
    case 'synced':
      return on === 'after-sync' || on === 'any';
    case 'rename':
      return on === 'rename' || on === 'write' || on === 'any';
    default:
      return on === 'write' || on === 'any';
  }
}
