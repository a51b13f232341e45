import type { Stacks } from '../../../../histories/stuck-events.ts';
import type { NodeId } from '../../../core/faults/fault.ts';
import { type Nanos, SECOND } from '../../../core/world/nanos.ts';
import type { ServerHealth } from '../../../core/world/world.ts';

/** A node is examined only if it has neither answered nor started for this long. */
const SILENCE: Nanos = SECOND / 2;

/** A single waiter is common while another thread holds the lock for a system call. */
const MIN_WAITERS = 2;

/** Each false suspicion costs a fault, so a node that has had this many is no longer examined. */
const MAX_MISTAKES = 2;

/**
 * Tracks the nodes that may be deadlocked: they are silent, and have threads that wait for locks. That proves nothing during a
 * partition, but a node stays a suspect for as long as the same threads wait at the same places.
 */
export class LockSuspects {
  private readonly health: ServerHealth;
  private readonly now: () => Nanos;
  private readonly activeAt = new Map<NodeId, Nanos>();
  private readonly samples = new Map<NodeId, () => Stacks>();
  private readonly mistakes = new Map<NodeId, number>();

  constructor(health: ServerHealth, now: () => Nanos) {
    this.health = health;
    this.now = now;
  }

  /** Records that a node has answered or restarted. */
  clear(node: NodeId): void {
    this.activeAt.set(node, this.now());
    if (this.samples.delete(node)) this.mistakes.set(node, (this.mistakes.get(node) ?? 0) + 1);
  }

  /** Whether the last examination of a node has made it a suspect. */
  isSpared(node: NodeId): boolean {
    return this.samples.has(node);
  }

  /** Examines a node. That does not change the run. */
  includes(node: NodeId): boolean {
    const isSilent = this.now() - (this.activeAt.get(node) ?? 0) >= SILENCE;
    if (!isSilent || (this.mistakes.get(node) ?? 0) >= MAX_MISTAKES || !this.health.isUp(node)) return false;
    const sample = this.samples.get(node) ?? this.health.sample(node, MIN_WAITERS);
    if (sample?.().deadlock === undefined) return false;
    this.samples.set(node, sample);
    return true;
  }
}
