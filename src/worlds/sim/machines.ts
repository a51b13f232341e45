import type { NodeId } from '../../core/faults/fault.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import { type Clock as SiteClock, SiteHub } from './faults/site-hub.ts';
import type { Machine } from './machine.ts';

/** Begins to observe a machine, and returns the function that stops it. */
type Watcher = (machine: Machine) => () => void;

interface Clock {
  readonly now: Nanos;
  at(time: Nanos, act: () => void): unknown;
}

/** The machines of a simulation by name. Machines join during a run, and a host is replaced when it starts its first traced program. */
export class Machines extends Map<NodeId, Machine> {
  readonly sites: SiteHub;
  private readonly clock: Clock;
  private readonly watchers = new Map<Watcher, Map<NodeId, () => void>>();
  private readonly kills = new Map<NodeId, number>();
  private readonly deferred = new Set<() => void>();
  /** Callbacks that wait for the end of the current fault; null outside `atomically`. */
  private held: (() => void)[] | null = null;

  constructor(clock: Clock & SiteClock) {
    super();
    this.clock = clock;
    this.sites = new SiteHub(this, clock);
  }

  override set(id: NodeId, machine: Machine): this {
    for (const [watcher, stops] of this.watchers) {
      stops.get(id)?.();
      stops.set(id, watcher(machine));
    }
    return super.set(id, machine);
  }

  /** Observes all present and future machines. Returns the function that stops it. */
  watch(watcher: Watcher): () => void {
    const stops = new Map([...this].map(([id, machine]) => [id, watcher(machine)]));
    this.watchers.set(watcher, stops);
    return () => {
      if (this.watchers.delete(watcher)) for (const stop of stops.values()) stop();
    };
  }

  noteKill(id: NodeId): void {
    this.kills.set(id, this.killsOf(id) + 1);
  }

  /** How often faults have ended the programs of a machine. */
  killsOf(id: NodeId): number {
    return this.kills.get(id) ?? 0;
  }

  /** Injects a fault of several steps, such as a kill and the loss of unsynced data. Callbacks of `afterFault` run after its last step. */
  atomically<T>(inject: () => T): T {
    if (this.held !== null) return inject();
    const held: (() => void)[] = [];
    this.held = held;
    try {
      return inject();
    } finally {
      this.held = null;
      for (const act of held) act();
    }
  }

  /** Calls `act` now, or at the end of the fault that is being injected. */
  afterFault(act: () => void): void {
    if (this.held === null) act();
    else this.held.push(act);
  }

  /** Calls `act` once the present system call is over, and before the next one. No fault can strike in the middle of a call. */
  afterCall(act: () => void): void {
    const once = () => this.deferred.delete(once) && act();
    this.deferred.add(once);
    this.clock.at(this.clock.now, once);
  }

  /** To be called before a system call of a simulated process, which may make several calls within one event. */
  beforeCall(): void {
    if (this.deferred.size > 0) for (const once of [...this.deferred]) once();
  }
}
