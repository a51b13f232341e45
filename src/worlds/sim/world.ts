import { Coverage } from '../../core/coverage/coverage.ts';
import { wrapAsHostCode } from '../../core/determinism/thread-state.ts';
import { UsageError } from '../../core/errors/usage-error.ts';
import type { Aim } from '../../core/faults/aim.ts';
import type { Fault, FaultKind, NodeId } from '../../core/faults/fault.ts';
import { checkFaultSupport, FIXED_MEMBERS, NO_MAINTENANCE } from '../../core/faults/worlds.ts';
import type { Halt } from '../../core/world/halt.ts';
import { allOf, CONSOLE_LEVELS, type HappeningListener } from '../../core/world/happening.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import type { SimDeployment } from '../../core/world/system.ts';
import type { Artifacts, Observation, TracedArtifacts, TraceEvent, World } from '../../core/world/world.ts';
import { leads } from './coverage/sim-coverage.ts';
import { missedEvents, performAimed, performAtSite } from './faults/aimed-faults.ts';
import { crashSitesOf } from './faults/crash-sites.ts';
import { durabilityHints, watchResponses } from './faults/early-responses.ts';
import { healAll, perform } from './faults/inject.ts';
import { isTaken } from './faults/special-faults.ts';
import { scheduleHalt } from './moments/halt.ts';
import { runSimulation } from './run.ts';
import { Simulation } from './simulation.ts';
import type { SimulationOptions } from './simulation-options.ts';

/** Options of `simWorld`. */
export interface SimOptions extends Omit<SimulationOptions, 'coverage'> {
  readonly deployment: SimDeployment;
  readonly nodes: readonly NodeId[];
  /** Collects the events that actors pass to `context.trace`, for `Artifacts`. */
  readonly trace?: boolean;
  readonly halt?: Halt | undefined;
  /** Whether to collect coverage features for `Artifacts`, or the `Coverage` in which to collect them. */
  readonly coverage?: boolean | Coverage | undefined;
}

/** A world whose artifacts include the crashes of actors and, if `trace` is set, their trace events. */
export interface SimWorld extends World {
  stop(): Promise<TracedArtifacts>;
}

/** Creates a simulated world for actors. Time is virtual, and the seed determines everything. */
export function simWorld(options: SimOptions): SimWorld {
  const { deployment, nodes } = options;
  const trace: TraceEvent[] = [];
  const onHappening = allOf([options.onHappening, options.trace ? collectInto(trace) : undefined]);
  const coverage = options.coverage === true ? new Coverage() : options.coverage || undefined;
  const sim = new Simulation({ ...options, coverage, ...(onHappening && { onHappening }) });
  scheduleHalt({ sim }, options.halt);
  const noteCrash = ({ f, node, error }: Observation) => {
    if (f === 'process/crash' && node !== undefined)
      trace.push({ time: sim.now, node, event: { crashed: error } });
  };
  sim.observer = noteCrash;
  const world = worldOf(sim, {
    nodes,
    client: (process) => deployment.client(sim.newClient(process)),
    changesMembers: deployment.changesMembers,
  });
  return {
    ...world,
    stop: async () => ({
      ...(await world.stop()),
      trace,
      features: coverage && new Set(coverage.moments.keys()),
    }),
    observe: (listener) =>
      world.observe!((observation) => {
        noteCrash(observation);
        listener(observation);
      }),
  };
}

/** Returns a listener that appends the events of `context.trace` to `trace`. */
function collectInto(trace: TraceEvent[]): HappeningListener {
  // Setting a listener captures the actors' console output, so forward it to the real console.
  const print = Object.fromEntries(CONSOLE_LEVELS.map((level) => [level, console[level]]));
  return wrapAsHostCode((happening) => {
    if (happening.what === 'console') print[happening.level]!(happening.text);
    if (happening.what !== 'trace') return;
    const { time, node, event } = happening;
    trace.push({ time, node, event });
  });
}

export interface SimulatedNodes extends Pick<World, 'nodes' | 'client'> {
  /** Whether nodes can leave and rejoin the cluster. Default: false. */
  readonly changesMembers?: boolean | undefined;
}

/** Adapts a simulation to the `World` interface, which the test controller uses. */
export function worldOf(sim: Simulation, { nodes, client, changesMembers = false }: SimulatedNodes): World {
  const machines = () => nodes.map((id) => sim.machines.get(id)!);
  const can = (fault: FaultKind) => {
    if (fault.startsWith('members/')) return changesMembers || FIXED_MEMBERS;
    if (fault.startsWith('maintenance/')) return NO_MAINTENANCE;
    const can = checkFaultSupport('simulator', fault);
    return can === true ? isTaken(fault, machines()) : can;
  };
  return {
    kind: 'sim',
    disks: sim.machines,
    sites: sim.machines.sites,
    nodes,
    client,
    can,
    now: () => sim.now,
    events: () => sim.events,
    after(delay: Nanos, wake: () => void) {
      // A user's generator may compute any delay.
      if (!(delay >= 0)) throw new UsageError(`invalid delay: ${delay} ns; it must be 0 or more`);
      const alarm = sim.wakeAt(sim.now + delay, wake);
      return () => {
        alarm.wake = null;
      };
    },
    primaries: () =>
      machines()
        .filter((machine) => machine.leads())
        .map(({ id }) => id),
    leadingActors: () => sim.nodes.filter(leads).map(({ id }) => id),
    async inject(fault: Fault & Aim, onStrike) {
      const support = can(fault.kind);
      if (support !== true) throw new Error(support);
      const strike = () => {
        onStrike?.();
        return perform(sim, fault);
      };
      if (fault.site !== undefined) return performAtSite(sim, fault, fault.site, strike);
      // A world of servers has already waited for its nodes to catch up.
      if (fault.on === undefined || fault.on === 'caught-up') return perform(sim, fault);
      return performAimed(sim, fault, fault.on, strike);
    },
    crashSites: (onStep, namesSites) => crashSitesOf(sim, onStep, namesSites),
    peersOf: (node, within) => sim.machines.get(node)?.traffic.peersSince(sim.now - within) ?? [],
    watchResponses: () => watchResponses(sim),
    findings: () => ({
      hints: durabilityHints(sim),
      blindSpots: missedEvents(sim),
      sites: sim.machines.sites.visits,
    }),
    healAll: async () => healAll(sim),
    async start() {
      for (const machine of machines()) machine.start();
    },
    async stop(): Promise<Artifacts> {
      const { sent, lost } = sim.network;
      const syncs = machines().reduce((sum, { disk }) => sum + disk.syncs, 0);
      const counts = { events: sim.events, sent, lost, syncs, crashes: sim.crashes, nanos: sim.now };
      return { counts };
    },
    observe(listener) {
      sim.observer = listener;
    },
    run: (body) => runSimulation(sim, body),
  };
}
