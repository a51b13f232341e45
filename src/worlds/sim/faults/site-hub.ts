import { messageHash, mix, nameHash } from '../../../core/coverage/feature-hash.ts';
import type { FaultKind, NodeId } from '../../../core/faults/fault.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { StepCounts } from '../../../core/world/recovery-steps.ts';
import {
  describeAction,
  filePattern,
  newSite,
  SITE_FAULTS,
  type Site,
  type SiteFault,
  type SiteIdentity,
  type Sites,
  type SiteVisits,
  type SiteWatcher,
} from '../../../core/world/sites.ts';
import type { Machine } from '../machine.ts';
import { observeMachine, observeSends } from './machine-events.ts';

/** A traced thread that is stopped before its call. */
export interface HeldCall {
  /** Lets the thread make the call. */
  resume(): void;
  /** Makes the call fail with EIO when the thread resumes. */
  fail(): void;
}

/** The part of `Machines` that the hub uses. */
interface Machines {
  watch(watcher: (machine: Machine) => () => void): () => void;
  afterCall(act: () => void): void;
}

export interface Clock {
  readonly now: Nanos;
  /** Set after an event that may have settled promises. */
  unsettled: boolean;
  readonly coverage?: { noteSite(now: Nanos, site: Site): void } | null;
}

interface Hold {
  readonly site: Site;
  readonly node: NodeId;
  readonly call: HeldCall | undefined;
  isStalled: boolean;
}

/**
 * Tracks the sites of one simulation: the places in programs at which a fault can be injected. Traced kernels report their system
 * calls here, and the sites of simulated programs are derived from their machines' events.
 */
export class SiteHub implements Sites {
  private readonly machines: Machines;
  private readonly clock: Clock;
  private readonly watchers = new Set<SiteWatcher>();
  /** By the name of the site. */
  private readonly reached = new Map<string, { readonly site: SiteIdentity; readonly trials: number[] }>();
  private readonly traced = new Set<NodeId>();
  /** For each site without a traced call, the node that reached it first. */
  private readonly firstSimulated = new Map<string, NodeId>();
  private readonly stalled = new Map<NodeId, HeldCall[]>();
  private stopObserving: (() => void) | undefined;
  private wake = (): void => {};
  private hold: Hold | null = null;
  /** Called instead of `wake` for the current hold. */
  private strike: (() => void) | null = null;

  constructor(machines: Machines, clock: Clock) {
    this.clock = clock;
    this.machines = machines;
  }

  get isWatched(): boolean {
    return this.watchers.size > 0;
  }

  /** The number of faults of each kind that were tried at each site. Undefined if no site was seen. */
  get visits(): SiteVisits | undefined {
    return this.reached.size === 0 ? undefined : [...this.reached.values()];
  }

  watch(watcher: SiteWatcher): () => void {
    this.watchers.add(watcher);
    this.stopObserving ??= this.machines.watch((machine) => this.observe(machine));
    return () => {
      if (!this.watchers.delete(watcher) || this.isWatched) return;
      this.stopObserving?.();
      this.stopObserving = undefined;
    };
  }

  onHold(wake: () => void): void {
    this.wake = wake;
  }

  countSteps(node: NodeId): { readonly counts: StepCounts; stop(): void } {
    const counts = { sync: 0, rename: 0, send: 0 };
    const stop = this.machines.watch((machine) => {
      if (machine.id !== node) return () => {};
      const stopSends = observeSends(machine, () => counts.send++);
      const stopFiles = observeMachine(machine, ({ call }) => {
        if (call === 'sync' || call === 'rename') counts[call]++;
      });
      return () => {
        stopSends();
        stopFiles();
      };
    });
    return { counts, stop };
  }

  note(site: SiteIdentity, kind?: FaultKind): void {
    if (!this.reached.has(site.name)) this.reached.set(site.name, { site, trials: SITE_FAULTS.map(() => 0) });
    const index = SITE_FAULTS.indexOf(kind as SiteFault);
    if (index >= 0) this.reached.get(site.name)!.trials[index]!++;
  }

  /** Calls `strike` when a node is at the named site, which may be now. Returns a function that stops waiting. */
  await(name: string, isTarget: (node: NodeId) => boolean, strike: () => void): () => void {
    const matches = (site: Site, node: NodeId) => site.name === name && isTarget(node);
    if (this.hold !== null && matches(this.hold.site, this.hold.node)) {
      strike();
      return () => {};
    }
    const stop = this.watch((site, node) => {
      if (!matches(site, node)) return false;
      stop();
      this.strike = strike;
      return true;
    });
    return stop;
  }

  /** Reports that a node has reached a site. Returns whether the call is held; `call.resume` is then called later. */
  arrive(site: Site, node: NodeId, call?: HeldCall): boolean {
    if (call !== undefined && !this.traced.has(node)) this.noteTraced(node);
    if (!this.reached.has(site.name)) {
      if (call === undefined) this.firstSimulated.set(site.name, node);
      this.note(site);
    }
    this.clock.coverage?.noteSite(this.clock.now, site);
    if (this.hold !== null) return false;
    let isWanted = false;
    for (const watcher of this.watchers) isWanted = watcher(site, node, this.clock.now) || isWanted;
    if (!isWanted) return false;
    const hold: Hold = { site, node, call, isStalled: false };
    this.hold = hold;
    this.machines.afterCall(() => {
      const act = this.strike ?? this.wake;
      this.strike = null;
      act();
      this.clock.unsettled = true;
      this.hold = null;
      if (!hold.isStalled) call?.resume();
    });
    return true;
  }

  /** Reports a message that an actor has sent to another node. Each kind of message is a site. */
  noteSend(node: NodeId, message: unknown): void {
    if (!this.isWatched) return;
    const type = (message as { readonly type?: unknown } | null)?.type;
    const action = { call: 'send', target: typeof type === 'string' ? type.replace(/\d+/g, '#') : undefined };
    this.arrive(newSite(action, messageHash(message), { isFile: false, isTraced: false }), node);
  }

  /** Counts a fault at the site of the current hold. An I/O error also fails the held call. */
  noteTrial(kind: FaultKind): void {
    const { site, call } = this.hold!;
    this.note(site, kind);
    if (kind === 'disk/eio') call?.fail();
  }

  /** Keeps the held thread of this node stopped until `resume`. Returns false if the node has none. */
  stall(node: NodeId): boolean {
    const { hold } = this;
    if (hold?.call === undefined || hold.node !== node) return false;
    hold.isStalled = true;
    this.stalled.set(node, [...(this.stalled.get(node) ?? []), hold.call]);
    return true;
  }

  /** Resumes the stalled threads of a node. Returns whether it had any. */
  resume(node: NodeId): boolean {
    for (const call of this.stalled.get(node) ?? []) call.resume();
    return this.stalled.delete(node);
  }

  /** Marks a node as traced. Its events so far counted as sites of a simulated program; they will not recur, so those sites are removed. */
  private noteTraced(node: NodeId): void {
    this.traced.add(node);
    for (const [name, first] of this.firstSimulated)
      if (first === node && name !== this.hold?.site.name) this.reached.delete(name);
  }

  private observe(machine: Machine): () => void {
    let previous = '';
    return observeMachine(machine, (event) => {
      if (event.call === 'lost' || this.traced.has(machine.id)) return;
      const isFile = 'file' in event;
      const action = { call: event.call, target: isFile ? filePattern(event.file) : undefined };
      const description = describeAction(action);
      // Simulated programs have no native stack, so the previous file operation is the context.
      const context = isFile
        ? nameHash(previous)
        : messageHash(ArrayBuffer.isView(event.content) ? null : event.content);
      if (isFile) previous = description;
      this.arrive(
        newSite(action, mix(nameHash(description), context), { isFile, isTraced: false }),
        machine.id,
      );
    });
  }
}
