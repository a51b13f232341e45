import { isAnswer, MAX_OUTAGE } from '../../../checkers/any-run/final-state.ts';
import { OutageExcuses } from '../../../checkers/any-run/outage-excuses.ts';
import { MEMBER_LEFT, MEMBER_UNCONFIRMED } from '../../../histories/member-events.ts';
import type { Op } from '../../../histories/op.ts';
import { STUCK, type StuckServer } from '../../../histories/stuck-events.ts';
import type { Aim } from '../../core/faults/aim.ts';
import type { Fault, NodeId } from '../../core/faults/fault.ts';
import { destroys, findFaultDeclaration } from '../../core/faults/kinds.ts';
import { REPAIRS } from '../../core/faults/repair.ts';
import { MILLISECOND, type Nanos, SECOND } from '../../core/world/nanos.ts';
import type { Semantics } from '../../core/world/semantics.ts';
import type { Observation, ServerHealth, World } from '../../core/world/world.ts';
import { LockSuspects } from './lock-suspects.ts';

/** The events after which nodes may need time to recover, although no fault was injected. */
const DISRUPTIONS: ReadonlySet<string> = new Set(['process/exit', 'process/crash', 'process/restart']);

/** Many servers exit at these faults. */
const DISK_ERRORS: ReadonlySet<string> = new Set(['disk/eio', 'disk/enospc']);

const DELAYS: ReadonlySet<string> = new Set(['process/pause', 'disk/slow']);

/**
 * A probe delays the fault, and faults during a recovery find many bugs. So a node is probed only if it has left a request
 * unanswered for `STOPPED_WORKING` although it had worked since the last fault, or if it has not answered for `RECOVERY` of
 * fault-free time. A node that gets no requests is probed after `IDLE` of such time.
 */
const STOPPED_WORKING: Nanos = 200 * MILLISECOND;
const RECOVERY: Nanos = 3 * SECOND;
const IDLE: Nanos = 10 * SECOND;

/** The pause between probes doubles from the first value to the second. */
const FIRST_PAUSE: Nanos = 20 * MILLISECOND;
const MAX_PAUSE: Nanos = 2 * SECOND;

/** A probe that fails after at least this time has timed out. A faster failure is a response. */
const PROBE_TIMEOUT: Nanos = 500 * MILLISECOND;

/** The responses of one node to clients and probes. */
interface NodeState {
  /** The fault-free time of the run when the node last answered or started. */
  answeredAt: Nanos;
  /** Whether it has answered since the last fault, repair or exit. */
  hasWorked: boolean;
  /** When the oldest request since its last answer began. */
  waitingSince: Nanos | null;
  /** Set if it was not ready after healing, and has neither answered nor been disrupted since. A probe continues from there. */
  unready?: { readonly since: Nanos; readonly sample: ReturnType<ServerHealth['sample']> } | undefined;
}

/**
 * Finds servers that are running and connected, but do not respond. It probes suspicious nodes with the deployment's `ready`
 * before a fault restarts a node, and at the end of the run. The first such server is recorded in the history, with its stacks.
 */
export class StuckWatch {
  /** The world, with the probes before its faults. */
  readonly world: World;
  /** Whether a stuck server was reported. */
  hasFound = false;
  private readonly health: ServerHealth;
  private readonly excuses = new OutageExcuses();
  private readonly lockSuspects: LockSuspects | undefined;
  private readonly nodes = new Map<NodeId, NodeState>();
  /** The node of each client's current operation. */
  private readonly targets = new Map<Op['process'], NodeId | undefined>();
  private readonly countsFromHealing: boolean;
  private openFaults: Fault[] = [];
  private faultFreeTime: Nanos = 0;
  private lastTick: Nanos | undefined;
  private disruptions = 0;
  private report: (observation: Observation) => void = () => {};

  constructor(
    world: World,
    health: ServerHealth,
    { erasesDeadlocks, sequentialMembers, waitsAfterFailure }: Partial<Semantics>,
  ) {
    this.health = health;
    this.countsFromHealing = !waitsAfterFailure;
    this.lockSuspects = erasesDeadlocks ? undefined : new LockSuspects(health, () => world.now());
    for (const node of world.nodes)
      this.nodes.set(node, { answeredAt: 0, hasWorked: false, waitingSince: null });
    this.world = {
      ...world,
      observe: (listener) => {
        this.report = listener;
        world.observe?.((observation) => {
          // A removal ends a probe, during which the history records no observations.
          if (!sequentialMembers && [MEMBER_LEFT, MEMBER_UNCONFIRMED].includes(observation.f)) this.disrupt();
          listener(observation);
        });
      },
      inject: (fault, onStrike) => {
        const inject = () => {
          this.noteFault(fault);
          return world.inject(fault, onStrike);
        };
        const suspects = this.suspectsBefore(fault);
        if (suspects.length === 0 && this.mustSpare(fault))
          throw new Error('the node may be deadlocked, which a restart would hide');
        return suspects.length === 0 ? inject() : this.examine(suspects, fault.kind).then(inject);
      },
      healAll: () => {
        this.disrupt();
        this.openFaults = [];
        return world.healAll();
      },
    };
  }

  /** Receives each event of the history. */
  onEvent(event: Op): void {
    const { process, type, f, node, error, time } = event;
    this.tick();
    this.excuses.observe(event);
    if (process === 'nemesis') {
      if (DISRUPTIONS.has(f)) this.disrupt(node);
      const state = f === 'process/not-ready' ? this.nodes.get(node ?? '') : undefined;
      if (state !== undefined && this.countsFromHealing && this.isFaultFree)
        state.unready = { since: time, sample: this.health.sample(node!) };
    } else if (type === 'invoke') {
      this.targets.set(process, node);
      const state = this.nodes.get(node ?? '');
      if (state !== undefined) state.waitingSince ??= time;
    } else {
      const [target, state] = [this.targets.get(process), this.nodes.get(node ?? '')];
      this.targets.delete(process);
      if (state === undefined || !isAnswer(type, error)) return;
      this.noteAnswer(state);
      this.lockSuspects?.clear(node!);
      // The client has chosen another node, so its first target may have received nothing.
      if (target !== node && this.nodes.has(target ?? '')) this.nodes.get(target!)!.waitingSince = null;
    }
  }

  /** Probes the nodes that have not answered the last requests. Call it after the final reads. */
  async atEnd(): Promise<void> {
    const silent = [...this.nodes].filter(([, state]) => !state.hasWorked || state.waitingSince !== null);
    await this.examine(
      silent.map(([node]) => node),
      undefined,
    );
  }

  private suspectsBefore(fault: Fault & Aim): NodeId[] {
    // A fault at a site must strike at once, while the thread is held there.
    if (!destroys(fault.kind, 'memory') || fault.site !== undefined || this.hasFound) return [];
    this.tick();
    return [...this.nodes].flatMap(([node, { answeredAt, hasWorked, waitingSince }]) => {
      const silence = this.faultFreeTime - answeredAt;
      const isSuspect =
        waitingSince === null
          ? silence >= IDLE && 'node' in fault && fault.node === node
          : silence >= RECOVERY || (hasWorked && this.world.now() - waitingSince >= STOPPED_WORKING);
      const isFrozen = () => waitingSince !== null && this.health.isFrozen(node);
      return (isSuspect && this.isFaultFree) || isFrozen() ? [node] : [];
    });
  }

  /** Whether a fault would end a node that may be deadlocked, but cannot be probed now. A later probe decides. */
  private mustSpare(fault: Fault): boolean {
    const endsServers = destroys(fault.kind, 'memory') || DISK_ERRORS.has(fault.kind);
    if (!endsServers || !('node' in fault) || this.hasFound) return false;
    // A paused thread or a slow sync may hold a lock for long. After a lasting fault, no probe would follow.
    const isDelayed = this.openFaults.some(
      (open) => DELAYS.has(open.kind) && 'node' in open && open.node === fault.node,
    );
    if (isDelayed || this.excuses.reason !== undefined) return false;
    return this.lockSuspects?.includes(fault.node) ?? false;
  }

  private get isFaultFree(): boolean {
    const { openFaults, excuses, health, world } = this;
    return openFaults.length === 0 && excuses.reason === undefined && world.nodes.every(health.isUp);
  }

  /** Probes nodes until one is found stuck. `before` is the kind of the waiting fault. */
  private async examine(nodes: readonly NodeId[], before: string | undefined): Promise<void> {
    // One deadlocked node can block the others, so it goes first.
    const isFrozen = (node: NodeId) => Number(this.health.isFrozen(node));
    for (const node of nodes.toSorted((a, b) => isFrozen(b) - isFrozen(a))) {
      const value = this.hasFound ? undefined : await this.probe(node, before);
      if (value === undefined) continue;
      this.hasFound = true;
      this.report({ f: STUCK, node, value });
    }
  }

  /** Waits until a node works, or something explains why it does not. Otherwise returns the evidence. */
  private async probe(node: NodeId, before: string | undefined): Promise<StuckServer | undefined> {
    const { health, world, disruptions } = this;
    // A removed node need not respond. Healing replaces a node that was removed late.
    const { departed, possiblyRemoved } = this.excuses;
    const mayBeRemoved = () => departed.has(node) || (before !== undefined && possiblyRemoved.has(node));
    const state = this.nodes.get(node)!;
    const began = state.unready?.since ?? world.now();
    const limit = Math.max(MAX_OUTAGE, 2 * health.startsWithin);
    state.hasWorked = false;
    let sample = state.unready?.sample;
    for (let pause = FIRST_PAUSE; ; pause = Math.min(MAX_PAUSE, 2 * pause)) {
      const mustRespond = () =>
        !mayBeRemoved() && ((this.isFaultFree && disruptions === this.disruptions) || health.isFrozen(node));
      if (!mustRespond()) return undefined;
      const probedAt = world.now();
      const probe = await health.probe(node);
      if (probe === null) this.noteAnswer(state);
      if (state.hasWorked || !mustRespond()) return undefined;
      // Such a node may wait for an operator: after a disk error, or for the deployment's `recover` step.
      const mayReject = this.excuses.hadDiskErrors || (before !== undefined && health.needsRecovery);
      if (mayReject && world.now() - probedAt < PROBE_TIMEOUT) return undefined;
      const waited = world.now() - began;
      if (waited >= limit) return { waited, probe: probe!, before, ...(sample?.() ?? { lines: [] }) };
      if (waited >= limit / 2) sample ??= health.sample(node);
      await new Promise<void>((resolve) => world.after(pause, resolve));
    }
  }

  private noteAnswer(state: NodeState): void {
    this.tick();
    state.answeredAt = this.faultFreeTime;
    state.hasWorked = true;
    state.unready = undefined;
    state.waitingSince = null;
  }

  private noteFault(fault: Fault): void {
    if (fault.kind === 'maintenance/run') return;
    // The start of a spared node has no effect.
    const isStart = fault.kind === 'process/start' && !this.lockSuspects?.isSpared(fault.node);
    const starts = isStart || destroys(fault.kind, 'memory');
    this.disrupt(starts && 'node' in fault ? fault.node : undefined);
    if (fault.kind in REPAIRS) this.openFaults = this.openFaults.filter((open) => !repairs(fault, open));
    else if (findFaultDeclaration(fault.kind)?.repair) this.openFaults.push(fault);
  }

  /** Records that every node may need time to recover, and that the node `restarted` has no pending requests. */
  private disrupt(restarted?: NodeId): void {
    this.tick();
    this.disruptions++;
    for (const state of this.nodes.values()) Object.assign(state, { hasWorked: false, unready: undefined });
    if (restarted !== undefined) this.lockSuspects?.clear(restarted);
    if (restarted !== undefined && this.nodes.has(restarted))
      Object.assign(this.nodes.get(restarted)!, { answeredAt: this.faultFreeTime, waitingSince: null });
  }

  private tick(): void {
    const now = this.world.now();
    if (this.openFaults.length === 0) this.faultFreeTime += now - (this.lastTick ?? now);
    this.lastTick = now;
  }
}

/** Whether a repair ends a fault. A repair without a node, a grudge or links applies to all. */
function repairs(repair: Fault, fault: Fault): boolean {
  const targetOf = (subject: Fault) => {
    const { node, grudge, links } = subject as { node?: unknown; grudge?: unknown; links?: unknown };
    return JSON.stringify(node ?? grudge ?? links);
  };
  return (
    REPAIRS[repair.kind]!.includes(fault.kind) && (targetOf(repair) ?? targetOf(fault)) === targetOf(fault)
  );
}
