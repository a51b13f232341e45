import type { Op } from '../../../../histories/op.ts';
import { SHUTDOWN_TIMEOUT, type ShutdownTimeout } from '../../../../histories/shutdown-events.ts';
import type { Aim } from '../../../core/faults/aim.ts';
import type { Fault, NodeId } from '../../../core/faults/fault.ts';
import { destroys } from '../../../core/faults/kinds.ts';
import { type Nanos, SECOND } from '../../../core/world/nanos.ts';
import type { ServerHealth } from '../../../core/world/world.ts';
import type { Monitor } from '../monitor.ts';
import type { Liveness } from './liveness.ts';
import type { StuckWatch } from './stuck-watch.ts';

/** A kill early in a shutdown finds bugs. A later kill could erase a hang that a new process does not repeat. */
const KILLABLE_FOR: Nanos = SECOND;

/** Keeps faults from hiding a hung shutdown. It follows the other checks, because its restarts may repair a stuck node. */
export class ShutdownWatch implements Monitor {
  private readonly liveness: Liveness;
  private readonly health: ServerHealth;
  private readonly stuckWatch: StuckWatch | undefined;
  /** When a fault last ended a node's processes, or began their shutdown. */
  private readonly stoppedAt = new Map<NodeId, Nanos>();

  constructor(liveness: Liveness, health: ServerHealth, stuckWatch: StuckWatch | undefined) {
    this.liveness = liveness;
    this.health = health;
    this.stuckWatch = stuckWatch;
  }

  aroundFault(fault: Fault & Aim, inject: () => Promise<unknown>): Promise<unknown> {
    if (!destroys(fault.kind, 'memory') || !('node' in fault)) return inject();
    const now = this.liveness.state.world.now();
    // A thread is held at a site until its fault strikes, and other checks rely on a permanent crash.
    const isSkippable =
      !fault.kind.startsWith('maintenance/') &&
      fault.site === undefined &&
      !('forever' in fault && fault.forever);
    if (!this.health.isStopping?.(fault.node)) this.stoppedAt.set(fault.node, now);
    else if (isSkippable && now - (this.stoppedAt.get(fault.node) ?? now) > KILLABLE_FOR)
      throw new Error('the shutdown may be hung, which a kill would hide');
    return inject();
  }

  onEvent({ process, f, value }: Op): void {
    if (process === 'nemesis' && f === SHUTDOWN_TIMEOUT && (value as ShutdownTimeout).followsClockJump)
      this.liveness.doubts.dependsOnClocks = true;
  }

  async afterFinale(): Promise<void> {
    const { isStuck, isDown, world } = this.liveness.state;
    if (!isStuck && !isDown && (await this.health.retestShutdowns?.()))
      await this.stuckWatch?.examine(world.nodes, undefined);
  }
}
