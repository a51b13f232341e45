import {
  type Aim,
  type CallPlace,
  DEFAULT_TRIGGER_WAIT,
  FAULT_EVENTS,
  type FaultEvent,
  isAimedAtCall,
} from '../../../core/faults/aim.ts';
import type { Fault, NodeId } from '../../../core/faults/fault.ts';
import { findFaultDeclaration } from '../../../core/faults/kinds.ts';
import { callPattern } from '../../../core/world/call-pattern.ts';
import { MILLISECOND, type Nanos } from '../../../core/world/nanos.ts';
import type { ServerHealth } from '../../../core/world/world.ts';
import type { Machine } from '../machine.ts';
import type { Simulation } from '../simulation.ts';
import type { Call } from '../traffic.ts';
import { disturbCall, includesLink, placeOf } from './call-faults.ts';
import { isAimedAt, observeCalls, observeMachine, observeSends } from './machine-events.ts';

/** A fault that is aimed at one of these events holds back the machine's responses until it has been injected. */
const BEFORE_RESPONSES: readonly FaultEvent[] = ['before-response', 'after-sync'];

const FIRST_POLL: Nanos = 50 * MILLISECOND;

/** For each event that the test aimed faults at, whether the event occurred in time at least once. */
const eventHits = new WeakMap<Simulation, Map<FaultEvent, boolean>>();

/** The sites that were not reached before their fault's deadline. */
const missedSites = new WeakMap<Simulation, Set<string>>();

/** Waits for the event at which a fault is aimed, and calls `inject`. Resolves to the outcome. */
export function performAimed(
  sim: Simulation,
  fault: Fault & Aim,
  on: FaultEvent,
  inject: () => unknown,
): Promise<unknown> {
  const { nth = 1, within = DEFAULT_TRIGGER_WAIT } = fault;
  const targets = targetsOf(fault);
  if (findFaultDeclaration(fault.kind)?.destroys?.includes('unsynced')) sim.testsPowerLoss = true;
  return new Promise((resolve, reject) => {
    let remaining = nth;
    const calls: string[] = [];
    const strike = (machine?: Machine, place?: CallPlace | { readonly calls: readonly string[] }) => {
      // A nemesis's default faults set no `within` and are expected to miss sometimes, so their misses are not reported.
      if (fault.within !== undefined && fault.optional !== true) noteAim(sim, on, machine !== undefined);
      if (machine !== undefined) machine.traffic.isHolding = machine.traffic.isHoldingCalls = false;
      try {
        const outcome = inject();
        if (outcome !== 'paused') machine?.traffic.release(true);
        resolve(place === undefined ? outcome : withPlace(outcome, place));
      } catch (error) {
        reject(error);
      }
      sim.unsettled = true;
    };
    const isHit = (): boolean => {
      if (--remaining !== 0) return false;
      stop();
      deadline.wake = null;
      return true;
    };
    const onEvent = (machine: Machine) => {
      if (!isHit()) return;
      machine.traffic.isHolding = BEFORE_RESPONSES.includes(on);
      sim.machines.afterCall(() => strike(machine));
    };
    const onCall = (machine: Machine, call: Call, previous: Call | undefined) => {
      const link = [machine.id, call.peer] as const;
      const isBetween = previous?.responses === call.responses && previous.peer !== call.peer;
      if (on === 'between-calls' && !isBetween) return;
      if ('links' in fault && !includesLink(fault.links ?? [], link)) return;
      if (fault.call !== undefined) {
        calls.push(callPattern(placeOf(call, undefined).call));
        if (calls.at(-1) !== fault.call) return;
      }
      if (!isHit()) return;
      if ('links' in fault && fault.only !== undefined && !sim.isSpared) {
        const place = placeOf(call, undefined);
        disturbCall(sim, link, call, fault.only);
        sim.tracer?.injected(fault, place);
        return sim.machines.afterCall(() => {
          resolve(place);
          sim.unsettled = true;
        });
      }
      machine.traffic.isHolding = machine.traffic.isHoldingCalls = true;
      sim.machines.afterCall(() => strike(machine, placeOf(call, previous)));
    };
    const stop = sim.machines.watch((machine) => {
      if (!targets.has(machine.id)) return () => {};
      if (isAimedAtCall({ on }))
        return observeCalls(machine, (call, previous) => onCall(machine, call, previous));
      if (on === 'send') return observeSends(machine, () => onEvent(machine));
      return observeMachine(machine, (event) => isAimedAt(on, event) && onEvent(machine));
    });
    const deadline = sim.at(sim.now + within, () => {
      stop();
      strike(undefined, fault.call === undefined ? undefined : { calls });
    });
  });
}

function withPlace(outcome: unknown, place: object): object {
  return typeof outcome === 'string' ? { outcome, ...place } : { ...(outcome as object), ...place };
}

/** Polls the deployment's `caughtUp` until every node passes, or until the fault's deadline. Without `caughtUp`, it returns at once. */
export async function untilCaughtUp(
  sim: Simulation,
  { laggards }: Pick<ServerHealth, 'laggards'>,
  { within = DEFAULT_TRIGGER_WAIT }: Aim,
): Promise<void> {
  const deadline = sim.now + within;
  for (let pause = FIRST_POLL; laggards && (await laggards()).length > 0 && sim.now < deadline; pause *= 2)
    await new Promise<void>((resolve) => sim.wakeAt(Math.min(deadline, sim.now + pause), resolve));
}

/** Waits until a thread reaches the fault's site, and calls `inject`. At the deadline, the fault is injected anyway. */
export function performAtSite(
  sim: Simulation,
  fault: Fault & Aim,
  site: string,
  inject: () => unknown,
): Promise<unknown> {
  const targets = targetsOf(fault);
  return new Promise((resolve, reject) => {
    const strike = () => {
      try {
        resolve(inject());
      } catch (error) {
        reject(error);
      }
      sim.unsettled = true;
    };
    const deadline = sim.at(sim.now + (fault.within ?? DEFAULT_TRIGGER_WAIT), () => {
      missedSites.set(sim, (missedSites.get(sim) ?? new Set<string>()).add(site));
      stop();
      strike();
    });
    const stop = sim.machines.sites.await(
      site,
      (node) => targets.has(node),
      () => {
        deadline.wake = null;
        sim.machines.sites.noteTrial(fault.kind);
        strike();
      },
    );
  });
}

/** Describes, as blind spots, the targeted events that never occurred in time and the sites that were missed. */
export function missedEvents(sim: Simulation): string[] {
  const events = [...(eventHits.get(sim) ?? [])]
    .filter(([, wasHit]) => !wasHit)
    .map(([on]) => `no fault struck ${FAULT_EVENTS[on]} (on=${on}): the event never happened in time`);
  const sites = [...(missedSites.get(sim) ?? [])].map(
    (site) => `a fault missed its site, ${site}: it was not reached in time, or the program was rebuilt`,
  );
  return [...events, ...sites];
}

function noteAim(sim: Simulation, on: FaultEvent, isHit: boolean): void {
  const events = eventHits.get(sim) ?? new Map<FaultEvent, boolean>();
  eventHits.set(sim, events.set(on, isHit || events.get(on) === true));
}

function targetsOf(fault: Fault): Set<NodeId> {
  if ('node' in fault) return new Set([fault.node]);
  if ('grudge' in fault) return new Set(Object.entries(fault.grudge ?? {}).flat(2));
  return new Set('links' in fault ? fault.links?.flat() : []);
}
