import type { Op } from '../../../../histories/op.ts';
import { STUCK, type StuckServer } from '../../../../histories/stuck-events.ts';
import type { Aim } from '../../../core/faults/aim.ts';
import type { Fault, NodeId } from '../../../core/faults/fault.ts';
import { destroys, explains } from '../../../core/faults/kinds.ts';
import { MILLISECOND, type Nanos, SECOND } from '../../../core/world/nanos.ts';
import type { ServerHealth } from '../../../core/world/world.ts';
import type { Monitor } from '../monitor.ts';
import type { Liveness } from './liveness.ts';
import { PROBE_TIMEOUT } from './restarts.ts';
import type { RunState } from './run-state.ts';
import type { Reading } from './work-meter.ts';

/**
 * A probe delays the fault, and faults during a recovery find many bugs. So a node is probed only if it has left a request
 * unanswered for `STOPPED_WORKING` although it had worked since the last fault, or if it has not answered for `RECOVERY` of
 * fault-free time. A node that gets no requests is probed after `IDLE` of such time.
 */
const STOPPED_WORKING: Nanos = 200 * MILLISECOND;
const RECOVERY: Nanos = 3 * SECOND;
const IDLE: Nanos = 10 * SECOND;

/** The first pause between probes, which then doubles. */
const FIRST_PAUSE: Nanos = 20 * MILLISECOND;

/** The beginning of a node's silence. It lasts until the node answers, or the run has a further disruption. */
interface Silence {
  readonly began: Reading;
  readonly disruptions: number;
  readonly sample?: ReturnType<ServerHealth['sample']>;
}

/**
 * Finds servers that are running and connected, but do not respond. It probes suspicious nodes with the deployment's `ready`
 * before a fault restarts a node, and at the end of the run. The first such server is recorded in the history, with its stacks.
 */
export class StuckWatch implements Monitor {
  private readonly state: RunState;
  private readonly liveness: Liveness;
  private readonly health: ServerHealth;
  /** The nodes that were not ready after healing, with `NodeState.answeredAt` as it was then. A probe continues from there. */
  private readonly unready = new Map<NodeId, Silence & { readonly answeredAt: Nanos }>();

  constructor(liveness: Liveness, health: ServerHealth) {
    this.liveness = liveness;
    this.state = liveness.state;
    this.health = health;
  }

  onEvent({ f, node = '' }: Op): void {
    const { nodes } = this.state;
    if (f !== 'process/not-ready' || !nodes.has(node) || !this.isFaultFree) return;
    const { answeredAt } = nodes.get(node)!;
    this.unready.set(node, { ...this.newSilence(), sample: this.health.sample(node), answeredAt });
  }

  aroundFault(fault: Fault, inject: () => Promise<unknown>): Promise<unknown> {
    const suspects = this.suspectsBefore(fault);
    if (suspects.length > 0) return this.examine(suspects, fault.kind).then(inject);
    if (this.mustSpare(fault)) throw new Error('the node may be deadlocked, which a restart would hide');
    return inject();
  }

  /** Probes the nodes that have not answered the last requests. */
  async afterFinale(): Promise<void> {
    const silent = [...this.state.nodes].filter(([, node]) => !node.hasWorked || node.waitingSince !== null);
    await this.examine(
      silent.map(([node]) => node),
      undefined,
    );
  }

  /** Whether nothing explains a silence. `before` is the kind of the waiting fault, or undefined at the end of the run. */
  private isUnexplained(silence: Silence, before: string | undefined): boolean {
    const { hasCrashed, excuses } = this.state;
    // At the end, a server that keeps exiting with an excuse has not recovered either.
    return before === undefined && !hasCrashed
      ? excuses.reason === undefined
      : this.isFaultFree && silence.disruptions === this.state.disruptions;
  }

  private get isFaultFree(): boolean {
    const { hasOpenFaults, excuses, world } = this.state;
    return !hasOpenFaults && excuses.reason === undefined && world.nodes.every(this.health.isUp);
  }

  private suspectsBefore(fault: Fault & Aim): NodeId[] {
    const { nodes, isStuck, faultFreeTime, world } = this.state;
    // A fault at a site must strike at once, while the thread is held there.
    if (!destroys(fault.kind, 'memory') || fault.site !== undefined || isStuck) return [];
    const suspects = [...nodes].flatMap(([node, { answeredAt, hasWorked, waitingSince }]) => {
      const silence = faultFreeTime - answeredAt;
      const isSuspect =
        waitingSince === null
          ? silence >= IDLE && 'node' in fault && fault.node === node
          : silence >= RECOVERY || (hasWorked && world.now() - waitingSince >= STOPPED_WORKING);
      const isFrozen = () => waitingSince !== null && this.health.isFrozen(node);
      return (isSuspect && this.isFaultFree) || isFrozen() ? [node] : [];
    });
    // A node without clients shows its hang only by the silence of other nodes.
    const mayBeCause = suspects.length > 0 && 'node' in fault && !this.hasClients(fault.node);
    return mayBeCause ? [...new Set([fault.node, ...suspects])] : suspects;
  }

  private hasClients(node: NodeId): boolean {
    return this.state.test.workloadOptions.nodes.includes(node);
  }

  /** After tolerated permanent crashes, the recovery check sees only the nodes with clients. The other survivors must become ready. */
  private mustSurvive(node: NodeId): boolean {
    const { excuses, hasCrashed } = this.state;
    if (this.hasClients(node) || excuses.gone.has(node) || hasCrashed) return false;
    return excuses.reasonBesidesCrashes === undefined && this.liveness.bound.isRequired;
  }

  /** Whether a fault would end a node that may be deadlocked, but cannot be probed now. A later probe decides. */
  private mustSpare(fault: Fault): boolean {
    const { state } = this;
    // Many servers exit at a disk error.
    const endsServers = destroys(fault.kind, 'memory') || explains(fault.kind, 'disk-errors');
    if (!endsServers || !('node' in fault) || state.isStuck) return false;
    // After a lasting fault, no probe would follow.
    if (state.explains(fault.node, 'stalls') || state.excuses.reason !== undefined) return false;
    return state.lockSuspects?.includes(fault.node) ?? false;
  }

  /** Probes nodes until one is found stuck. */
  async examine(nodes: readonly NodeId[], before: string | undefined): Promise<void> {
    const { state, bound, doubts } = this.liveness;
    // One deadlocked node can block the others, so it goes first.
    const isFrozen = (node: NodeId) => Number(this.health.isFrozen(node));
    for (const node of nodes.toSorted((a, b) => isFrozen(b) - isFrozen(a))) {
      const value = state.isStuck || doubts.isUndecided ? undefined : await this.probe(node, before);
      if (value === undefined) continue;
      state.isStuck = true;
      state.report({ f: STUCK, node, value });
    }
    await bound.restarts.finish();
  }

  /** Waits until a node works, or something explains why it does not. Otherwise returns the evidence. */
  private async probe(node: NodeId, before: string | undefined): Promise<StuckServer | undefined> {
    const { state, bound, doubts } = this.liveness;
    const { health } = this;
    const { world, excuses } = state;
    const activity = state.nodes.get(node)!;
    const unready = this.unready.get(node);
    const isStillUnready =
      unready?.disruptions === state.disruptions && unready.answeredAt === activity.answeredAt;
    const silence = isStillUnready ? unready : this.newSilence();
    // A removed node need not respond. Healing replaces a node that was removed late.
    const mayBeRemoved = () =>
      excuses.departed.has(node) ||
      excuses.retired === node ||
      (before !== undefined && excuses.possiblyRemoved.has(node));
    const mustRespond = () =>
      !mayBeRemoved() &&
      (this.isUnexplained(silence, before) ||
        health.isFrozen(node) ||
        (before === undefined && this.mustSurvive(node)));
    activity.hasWorked = false;
    let { sample } = silence;
    for (let backoff = FIRST_PAUSE; mustRespond(); backoff *= 2) {
      const probedAt = world.now();
      const probe = await health.probe(node);
      if (probe === null) state.noteAnswer(activity);
      if (activity.hasWorked || !mustRespond()) break;
      // Such a node may wait for an operator: after a disk error, or for the deployment's `recover` step.
      const awaitsOperator = before !== undefined && (health.needsRecovery || state.failedDisks.size > 0);
      if (awaitsOperator && world.now() - probedAt < PROBE_TIMEOUT) break;
      const waited = world.now() - silence.began.time;
      const status = bound.statusOf({ ...silence, until: world.now(), nodes: [node] }, 'readiness');
      if (status === 'overdue' && !health.isUp(node))
        return { waited, probe: probe!, isDown: true, lines: [] };
      if (status === 'overdue') return { waited, probe: probe!, before, ...(sample?.() ?? { lines: [] }) };
      if (status === 'undecided') {
        doubts.addClockExcuse(`${node} did not become ready`, before === undefined);
        break;
      }
      if (waited >= bound.limitFor('readiness') / 2) sample ??= health.sample(node);
      await state.sleep(bound.pauseIn(silence, backoff));
    }
    return undefined;
  }

  private newSilence(): Silence {
    return { began: this.liveness.bound.reading(), disruptions: this.state.disruptions };
  }
}
