import type { Op } from '../../../../histories/op.ts';
import type { NodeId } from '../../../core/faults/fault.ts';
import type { Invocation } from '../../../core/world/client.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { OperationKinds } from './operation-kinds.ts';

/** A lock that a client has taken and not released. */
interface Held {
  readonly process: number;
  readonly node: NodeId;
  readonly release: Invocation;
  /** When it expires. Infinite if it has no known lease. */
  readonly until: Nanos;
}

/** Tracks the locks that clients hold, since a correct system denies them to the recovery check. */
export class Holds {
  readonly held = new Map<unknown, Held>();
  /** The longest lease so far. Infinite after a lock without a known lease. */
  longestLease: Nanos = 0;
  private readonly kinds: OperationKinds;
  /** The keys that an unknown client may hold, after an indeterminate acquisition or a rejected release. */
  private readonly uncertain = new Set<unknown>();

  constructor(kinds: OperationKinds) {
    this.kinds = kinds;
  }

  /** Receives each completed operation of the run and of the recovery check. */
  note(invocation: Op, { type, value, time }: Op): void {
    const { key, process, node = '' } = invocation;
    const hold = this.kinds.holdOf(invocation, type === 'ok' ? value : undefined);
    if (hold === undefined) {
      const { release } = this.held.get(key) ?? {};
      if (release?.f !== invocation.f || release.value !== invocation.value) return;
      if (type === 'ok') this.held.delete(key);
      else this.uncertain.add(key);
    } else if (type === 'ok') {
      const lease = typeof hold.lease === 'number' ? hold.lease : Number.POSITIVE_INFINITY;
      const release = { ...hold.release, key };
      this.held.set(key, { process: process as number, node, release, until: time + lease });
      this.uncertain.delete(key);
      this.longestLease = Math.max(this.longestLease, lease);
    } else if (type === 'info') this.uncertain.add(key);
  }

  /** Whether some client may still hold a lock, unless its lease has expired. */
  mayBeHeld(key: unknown): boolean {
    return this.uncertain.has(key) || this.held.has(key);
  }
}
