import { CONTENTION_CODES, isUnmetCondition } from '../../../../checkers/any-run/progress.ts';
import type { NodeId } from '../../../core/faults/fault.ts';
import type { Refusal } from '../../../core/spec/variation.ts';
import type { Completion, Invocation } from '../../../core/world/client.ts';
import { MINUTE, type Nanos, SECOND } from '../../../core/world/nanos.ts';
import { errorOf, MAX_KEYS, type Shortfall } from './baseline.ts';
import type { Probe, Prober } from './probes.ts';
import type { RunState } from './run-state.ts';
import { MAX_TRIES, type Sessions } from './sessions.ts';

/** A failure is forgotten if the generator has not drawn such an operation for this many rounds, plus one per node. */
const STALE_ROUNDS = 2;

/** The longest lease that the recovery check waits out. */
const MAX_LEASE: Nanos = 5 * MINUTE;

/** The last of the doubling pauses for sessions that cannot reach a kind of operation. */
const MAX_BLOCKED_PAUSE: Nanos = 32 * SECOND;

const THROTTLED = 'but a rate limit may have delayed it until its lease expired';

/** Something that must succeed: a kind of operation anywhere, or on one node, or with one key. */
interface Demand {
  readonly kind: string;
  readonly node?: NodeId;
  readonly key?: unknown;
}

/** The latest failure of a demand that has not been met. */
interface Failure extends Demand {
  readonly error: string;
  readonly round: number;
  /** Whether a lock was denied that a correct system may keep for its holder. */
  readonly isExcused: boolean;
}

/** The demands that one kind of operation has met. */
interface MetDemands {
  hasSucceeded: boolean;
  /** The nodes that have rejected it because of its data, and those that have refused it as they did before any fault. */
  readonly rejecting: Set<NodeId>;
  readonly refusing: Set<NodeId>;
  readonly nodes: Set<NodeId>;
  readonly keys: Set<unknown>;
}

/** How often a session has drawn each kind of operation, by key. */
type Tries = Map<string, Map<unknown, number>>;

const idOf = ({ kind, node, key }: Demand): string => JSON.stringify([kind, node, key]);

/**
 * Finds stuck locks, leases and subscriptions. Each kind of operation that needs a session must succeed again: anywhere, on each
 * node that must serve it, and with each key that the workload still uses. A rejection such as `held` is not a success.
 */
export class SessionProbes {
  private readonly state: RunState;
  private readonly prober: Prober;
  private readonly sessions: Sessions;
  /** Has an entry for each kind of operation that needs a session. */
  private readonly met = new Map<string, MetDemands>();
  private readonly failures = new Map<string, Failure>();
  /** The keys that the workload tries to lock. */
  readonly locks = new Set<unknown>();
  /** Whether the system's data has kept the sessions from reaching the `untried` kinds. */
  isBlocked = false;
  private round = 0;

  constructor(state: RunState, prober: Prober, sessions: Sessions) {
    this.state = state;
    this.prober = prober;
    this.sessions = sessions;
    for (const [kind, { needsSession, isInWorkload }] of state.baseline.services)
      if (needsSession && isInWorkload)
        this.met.set(kind, {
          hasSucceeded: false,
          rejecting: new Set(),
          refusing: new Set(),
          nodes: new Set(),
          keys: new Set(),
        });
  }

  /** The failures of nodes that may be right to leave an operation to another node. */
  get refusals(): Refusal[] {
    const { baseline } = this.state;
    return [...this.failures.values()].flatMap(({ kind, node, error, isExcused }) =>
      node === undefined ||
      isExcused ||
      !this.met.get(kind)!.hasSucceeded ||
      baseline.isExpected({ kind, node, error })
        ? []
        : { kind, node, error },
    );
  }

  /** The served kinds of operation that have not succeeded since healing, and that the workload no longer generates. */
  get untried(): string[] {
    return this.state.baseline.served.flatMap(([kind, { working }]) =>
      this.met.has(kind) && working.size === 0 ? kind : [],
    );
  }

  /** Waits for the long leases to expire, if locks stay held without a client that could release them. */
  async outlastLeases(): Promise<void> {
    const { holds } = this.state;
    if (holds.longLease === 0 || holds.longLease > MAX_LEASE) return;
    // A release would hide a lease that a fault has kept from expiring.
    holds.abandonOlder(this.state.healedAt);
    if ((await this.attempt([])) === undefined || (await this.attempt([])) === undefined) return;
    await this.state.sleep(holds.longLease);
    holds.clear();
  }

  /** Makes one round of sessions, and adds the failed operations to `probes`. Returns nothing if all demands are met. */
  async attempt(probes: Probe[]): Promise<Shortfall | undefined> {
    const { liveNodes } = this.state;
    if (this.met.size === 0) return undefined;
    if (++this.round > 1) await this.endHolds(probes);
    const earlier = probes.length;
    for (let pause = SECOND; await this.runSessions(probes); pause *= 2) {
      if (probes.length > earlier || this.untried.length === 0) break;
      this.isBlocked = pause > MAX_BLOCKED_PAUSE;
      if (this.isBlocked) return undefined;
      await this.state.sleep(pause);
    }
    for (const [id, { round }] of this.failures)
      if (this.round - round > STALE_ROUNDS + liveNodes.length) this.failures.delete(id);
    return this.shortfall();
  }

  /** Runs a session for each client and node. Returns whether the data made an operation fail, as another client's reservation does. */
  private async runSessions(probes: Probe[]): Promise<boolean> {
    const { liveNodes, test } = this.state;
    let isBlocked = false;
    for (let turn = 0; turn < Math.max(test.spec.concurrency, liveNodes.length); turn++) {
      const node = liveNodes[(turn + this.round - 1) % liveNodes.length]!;
      const tries: Tries = new Map();
      await this.sessions.run(node, {
        isWanted: (op) => this.isWanted(op, node, tries),
        onCompletion: (op, target, completion) => {
          isBlocked ||= isUnmetCondition(completion.type, completion.error);
          this.note(op, target, completion, probes);
        },
      });
    }
    return isBlocked;
  }

  /** Waits for the short leases to expire, and releases the other holds in the name of their clients. */
  private async endHolds(probes: Probe[]): Promise<void> {
    const { state, prober } = this;
    await state.sleep(state.holds.remaining);
    for (const { process, release } of state.holds.lasting) {
      const node = state.liveNodes[this.round % state.liveNodes.length]!;
      const client = prober.newClient(process);
      const completion = await prober.perform(node, release, client);
      client.close();
      // A new connection may be unable to release it.
      if (!state.baseline.kinds.isServed(release.f, completion)) this.note(release, node, completion, probes);
      if (completion.type === 'info') break;
    }
  }

  /** Whether an operation may meet a demand, or prepare an operation that does. It counts the operation in `tries`. */
  private isWanted(op: Invocation, node: NodeId, tries: Tries): boolean {
    const { kinds } = this.state.baseline;
    const kind = kinds.kindOf(op);
    if (kind === undefined) return false;
    const isLock = kinds.needsSession(op.f) && kinds.holdOf(op, undefined) !== undefined;
    if (isLock && op.key !== undefined && this.locks.size < MAX_KEYS) this.locks.add(op.key);
    const keys = kinds.keysOf(op);
    const mayPrepare = this.met.has(kind) || !kinds.isReadOnly(kind);
    const openKey = mayPrepare ? keys.find((key) => this.isOpenKey(key)) : undefined;
    const isNeeded =
      openKey !== undefined || this.isOpenNode(node) || (keys.length === 0 && this.hasOpenKeys);
    if (!isNeeded) return false;
    const counts = tries.get(kind) ?? new Map<unknown, number>();
    const count = counts.get(openKey) ?? 0;
    tries.set(kind, counts.set(openKey, count + 1));
    return count < MAX_TRIES;
  }

  private get hasOpenKeys(): boolean {
    const { services } = this.state.baseline;
    return [...this.met].some(([kind, { keys }]) => keys.size < services.get(kind)!.keys.size);
  }

  private isOpenKey(key: unknown): boolean {
    for (const [kind, { keys }] of this.met)
      if (!keys.has(key) && this.isDemandedWith(kind, key)) return true;
    return false;
  }

  private isOpenNode(node: NodeId): boolean {
    for (const [kind, { hasSucceeded, nodes }] of this.met)
      if (!hasSucceeded || (!nodes.has(node) && this.isDemandedOn(kind, node))) return true;
    return false;
  }

  private note(op: Invocation, node: NodeId, completion: Completion, probes: Probe[]): void {
    const { baseline, holds } = this.state;
    const kind = baseline.kinds.kindOf(op)!;
    if (!this.met.has(kind)) return;
    const keys = baseline.kinds.keysOf(op);
    const error = completion.type === 'ok' ? undefined : errorOf(completion);
    baseline.noteProbe(kind, node, error);
    if (error !== undefined) probes.push({ kind, node, error });
    // An expired lease or a compacted revision is a normal response of that node, and for that key.
    const isNormal = baseline.kinds.isServed(op.f, completion) && !this.locks.has(op.key);
    const isExcused = CONTENTION_CODES.has(error!) && holds.mayLast(op.key);
    const met = this.met.get(kind)!;
    const settle = (demand: Demand, isMet: boolean): boolean => {
      if (isMet) this.failures.delete(idOf(demand));
      else this.failures.set(idOf(demand), { ...demand, error: error!, round: this.round, isExcused });
      return isMet;
    };
    const isServed = error === undefined || isNormal;
    if (error !== undefined && isNormal) met.rejecting.add(node);
    else if (error !== undefined && baseline.isNormalError(kind, error)) met.refusing.add(node);
    met.hasSucceeded ||= settle({ kind }, error === undefined);
    // A pause may have let the lease expire, so that the request did not reach the stuck part.
    if (error !== undefined && isNormal && this.prober.pacer.isActive) {
      this.keepOpen([{ kind, node }, ...keys.map((key) => ({ kind, key }))]);
      return;
    }
    if (!met.nodes.has(node) && this.isDemandedOn(kind, node) && settle({ kind, node }, isServed))
      met.nodes.add(node);
    for (const key of keys)
      if (!met.keys.has(key) && this.isDemandedWith(kind, key) && settle({ kind, key }, isServed))
        met.keys.add(key);
  }

  /** Keeps the earlier failures of these demands from being forgotten. */
  private keepOpen(demands: readonly Demand[]): void {
    for (const id of demands.map(idOf)) {
      const failure = this.failures.get(id);
      if (failure !== undefined) this.failures.set(id, { ...failure, round: this.round });
    }
  }

  /** Any node may keep losing an operation that conflicts with others. */
  private isDemandedOn(kind: string, node: NodeId): boolean {
    const { baseline } = this.state;
    return baseline.used.has(node) && !baseline.kinds.mayConflict(kind);
  }

  private isDemandedWith(kind: string, key: unknown): boolean {
    if (this.locks.has(key)) return true;
    if (!this.state.baseline.services.get(kind)!.keys.has(key)) return false;
    return this.met.get(kind)!.keys.size < MAX_KEYS || this.failures.has(idOf({ kind, key }));
  }

  private isThrottled(kind: string): boolean {
    const { rejecting, refusing } = this.met.get(kind)!;
    return [...rejecting].some((node) => refusing.has(node));
  }

  /** Returns the broadest failures that count: those of whole kinds, else those of one kind on some keys or on some nodes. */
  private shortfall(): Shortfall | undefined {
    const { baseline } = this.state;
    const served = new Map(baseline.served);
    const due = [...this.failures.values()].filter(
      ({ kind, node }) => served.has(kind) && (node === undefined || baseline.mustServe(node, kind, [])),
    );
    const unexcused = due.filter(({ isExcused }) => !isExcused);
    const failures = unexcused.length > 0 ? unexcused : due;
    const excuse =
      unexcused.length > 0
        ? undefined
        : 'a client that is gone may hold the lock, which has no lease of at most five minutes';
    const isTentative = failures.every(({ round }) => round < this.round);
    const dead = failures.filter(({ node, key }) => node === undefined && key === undefined);
    if (dead.length > 0)
      return {
        kinds: dead.map(({ kind }) => kind),
        excuse,
        isTentative,
        ...(dead.every(({ kind }) => this.isThrottled(kind)) && { doubt: THROTTLED }),
      };
    // An operation that fails for another reason than contention is the cause, such as a release that leaves its lock held.
    const kind = (failures.find(({ error }) => !CONTENTION_CODES.has(error)) ?? failures[0])?.kind;
    if (kind === undefined) return undefined;
    const ofKind = failures.filter((failure) => failure.kind === kind);
    const keys = ofKind.flatMap(({ key }) => (key === undefined ? [] : [key]));
    return {
      kinds: [kind],
      ...(keys.length > 0 ? { keys } : { nodes: ofKind.map(({ node }) => node!) }),
      excuse,
      isTentative,
    };
  }
}
