import type { Op } from '../../../../histories/op.ts';
import type { Completion, Invocation } from '../../../core/world/client.ts';
import { type Nanos, SECOND } from '../../../core/world/nanos.ts';
import type { OperationKinds } from './operation-kinds.ts';

/** The recovery check waits for shorter leases to expire. It releases longer ones. */
const MAX_WAIT: Nanos = 30 * SECOND;

/** A lock or a lease that a client has taken and not released. */
interface Held {
  readonly process: number;
  readonly release: Invocation;
  /** Whether other clients ask for the same key, which they do not for a lease. */
  readonly isLock: boolean;
  readonly since: Nanos;
  /** When it expires. Infinite if that is too late to wait for. */
  readonly until: Nanos;
}

/** Tracks the locks and leases that clients hold, since a correct system denies them to the recovery check. */
export class Holds {
  private readonly kinds: OperationKinds;
  private readonly now: () => Nanos;
  private readonly held = new Map<unknown, Held>();
  /** The keys that an unknown client may hold, after an indeterminate operation or a rejected release. */
  private readonly uncertain = new Set<unknown>();
  /** The longest lease above `MAX_WAIT`, or 0. It is infinite for a hold without a known expiry. */
  longLease: Nanos = 0;

  constructor(kinds: OperationKinds, now: () => Nanos) {
    this.kinds = kinds;
    this.now = now;
  }

  /** The time until all short leases have expired. */
  get remaining(): Nanos {
    let end = this.now();
    for (const { until } of this.held.values()) if (Number.isFinite(until)) end = Math.max(end, until);
    return end - this.now();
  }

  /** The holds that only a release will end. */
  get lasting(): Held[] {
    return [...this.held.values()].filter(({ until }) => !Number.isFinite(until));
  }

  /** Receives each completed operation of the run and of the recovery check. */
  note(
    process: number,
    op: Invocation,
    completion: Pick<Op, 'type' | 'error'> & Pick<Completion, 'value'>,
  ): void {
    const { key } = op;
    const { type, value } = completion;
    const hold = this.kinds.holdOf(op, type === 'ok' ? value : undefined);
    if (hold === undefined) {
      const { release } = this.held.get(key) ?? {};
      if (release?.f !== op.f || release.value !== op.value) return;
      if (type !== 'ok' && !this.kinds.isServed(op.f, completion)) return;
      this.held.delete(key);
      if (type !== 'ok') this.uncertain.add(key);
    } else if (type === 'ok') {
      const isShort = typeof hold.lease === 'number' && hold.lease <= MAX_WAIT;
      const until = isShort ? this.now() + hold.lease! : Number.POSITIVE_INFINITY;
      this.held.set(key, {
        process,
        release: { ...hold.release, key },
        isLock: this.kinds.needsSession(op.f),
        since: this.now(),
        until,
      });
      if (!isShort) this.longLease = Math.max(this.longLease, hold.lease ?? Number.POSITIVE_INFINITY);
    } else if (type === 'info') this.uncertain.add(key);
  }

  /** Leaves the holds that were taken before `time` to their expiry. */
  abandonOlder(time: Nanos): void {
    for (const [key, { since }] of this.held) if (since < time) this.held.delete(key);
  }

  /** Records that all leases have expired. */
  clear(): void {
    this.held.clear();
    this.uncertain.clear();
  }

  /** Whether an operation uses or releases a lock that this process holds. */
  usesOwnLock(process: number, op: Invocation): boolean {
    const held = this.held.get(op.key);
    return held?.process === process && held.isLock && this.kinds.holdOf(op, undefined) === undefined;
  }

  /** Whether a correct system may keep a key locked for the whole bound. */
  mayLast(key: unknown): boolean {
    return this.longLease > 0 && (this.uncertain.has(key) || this.held.has(key));
  }
}
