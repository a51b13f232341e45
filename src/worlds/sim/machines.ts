import type { NodeId } from '../../core/faults/fault.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import { type Clock as SiteClock, SiteHub } from './faults/site-hub.ts';
import type { Machine } from './machine.ts';

/** Starts observing a machine, and returns a function that stops observing. */
type Watcher = (machine: Machine) => () => void;

interface Clock {
  readonly now: Nanos;
  at(time: Nanos, callback: () => void): unknown;
}

/** The machines of a simulation by name. Machines may join during a run, and a host's entry is replaced when it starts tracing programs. */
export class Machines extends Map<NodeId, Machine> {
  readonly sites: SiteHub;
  private readonly clock: Clock;
  private readonly watchers = new Map<Watcher, Map<NodeId, () => void>>();
  private readonly kills = new Map<NodeId, number>();
  private readonly afterCallCallbacks = new Set<() => void>();
  /** Callbacks that wait for the end of the current fault; null outside `atomically`. */
  private afterFaultCallbacks: (() => void)[] | null = null;

  constructor(clock: Clock & SiteClock) {
    super();
    this.clock = clock;
    this.sites = new SiteHub(this, clock);
  }

  override set(id: NodeId, machine: Machine): this {
    for (const [watcher, unsubscribes] of this.watchers) {
      unsubscribes.get(id)?.();
      unsubscribes.set(id, watcher(machine));
    }
    return super.set(id, machine);
  }

  /** Observes all current and future machines. Returns a function that stops observing. */
  watch(watcher: Watcher): () => void {
    const unsubscribes = new Map([...this].map(([id, machine]) => [id, watcher(machine)]));
    this.watchers.set(watcher, unsubscribes);
    return () => {
      if (this.watchers.delete(watcher)) for (const unsubscribe of unsubscribes.values()) unsubscribe();
    };
  }

  noteKill(id: NodeId): void {
    this.kills.set(id, this.killsOf(id) + 1);
  }

  /** The number of times that a fault has killed the machine's programs. */
  killsOf(id: NodeId): number {
    return this.kills.get(id) ?? 0;
  }

  /** Injects a fault of several steps, such as a kill and the loss of unsynced data. Callbacks of `afterFault` run after its last step. */
  atomically<T>(inject: () => T): T {
    if (this.afterFaultCallbacks !== null) return inject();
    const callbacks: (() => void)[] = [];
    this.afterFaultCallbacks = callbacks;
    try {
      return inject();
    } finally {
      this.afterFaultCallbacks = null;
      for (const callback of callbacks) callback();
    }
  }

  /** Calls `callback` now or, if a fault is being injected, after the fault's last step. */
  afterFault(callback: () => void): void {
    if (this.afterFaultCallbacks === null) callback();
    else this.afterFaultCallbacks.push(callback);
  }

  /** Calls `callback` after the current system call and before the next, because no fault can be injected in the middle of a call. */
  afterCall(callback: () => void): void {
    const once = () => this.afterCallCallbacks.delete(once) && callback();
    this.afterCallCallbacks.add(once);
    this.clock.at(this.clock.now, once);
  }

  /**
   * Runs the `afterCall` callbacks. Call this before each system call of a simulated process, which may make several calls in one
   * event.
   */
  beforeCall(): void {
    if (this.afterCallCallbacks.size > 0) for (const once of [...this.afterCallCallbacks]) once();
  }
}
