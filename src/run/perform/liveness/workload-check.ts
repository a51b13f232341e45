import { groupBy } from '../../../../checkers/history/operations.ts';
import type { NodeId } from '../../../core/faults/fault.ts';
import type { Generator, Planned, Thread } from '../../../core/generator/generator.ts';
import { timeLimit } from '../../../core/generator/limits.ts';
import { stagger } from '../../../core/generator/pace.ts';
import { map } from '../../../core/generator/transform.ts';
import type { Completion } from '../../../core/world/client.ts';
import { MINUTE, type Nanos, SECOND } from '../../../core/world/nanos.ts';
import { type Attempt, CheckClients } from './check-clients.ts';
import { playAside } from './continued-workload.ts';
import { type Demand, Demands, isRejection, isSuccess } from './demands.ts';
import type { Liveness } from './liveness.ts';
import { describe, type OutageListener, Outages, type Shortfall } from './outages.ts';

/** The workload pauses after this many failures or this much time, so that the failed operations can be repeated. */
const BATCH = { failures: 12, time: 30 * SECOND };

/** The operations that follow each failed retry, if another operation may meet the demand or prepare it. */
const FURTHER_OPERATIONS = 20;

/** The longest lease that the check waits out. */
const MAX_LEASE: Nanos = 5 * MINUTE;

/** Makes the generator begin a new session. */
const ABANDONED: Completion = { type: 'info' };

interface Load {
  readonly count: number;
  /** The demand that these operations are meant to meet. They open no further demands. */
  readonly demand?: Demand;
  readonly isPaced?: boolean;
  /** Redirects each operation to another key. */
  readonly change?: ((op: Planned) => Planned) | undefined;
}

/** Continues a run's workload outside its history. Each operation that fails must be served within the recovery bound. */
export class WorkloadCheck {
  readonly clients: CheckClients;
  readonly outages: Outages;
  readonly demands: Demands;
  private readonly liveness: Liveness;
  private readonly listener: OutageListener;
  /** The node for each thread's next session, after a node has failed its previous session. */
  private readonly sessionNodes = new Map<Thread, NodeId>();
  private readonly startedThreads = new Set<Thread>();
  private hasOutlastedLeases = false;

  constructor(liveness: Liveness, listener: OutageListener) {
    this.liveness = liveness;
    this.listener = listener;
    this.clients = new CheckClients(liveness);
    this.outages = new Outages(liveness, listener);
    this.demands = new Demands(liveness.state.baseline, this.clients.attempts);
  }

  /** Requires `count` operations, or fewer if the workload is slow or exhausted. Returns their number, or undefined if the check has ended. */
  async require(count: number, change?: Load['change']): Promise<number | undefined> {
    const { world } = this.liveness.state;
    for (let total = 0; ; ) {
      const end = world.now() + BATCH.time;
      const sent = await this.load({ count: count - total, change });
      const isSlow = world.now() >= end && this.demands.open.length === 0;
      total += sent;
      if (!(await this.meetDemands())) return undefined;
      if (sent === 0 || isSlow || total >= count) return total;
    }
  }

  /** Repeats the operations that have last failed during the run, unless the sample has covered them. Returns whether the check can go on. */
  async repeatFailures(): Promise<boolean> {
    const { clients } = this;
    const { baseline, liveNodes } = this.liveness.state;
    const { kinds } = baseline;
    for (const [kind, { failures }] of baseline.services)
      for (const { f, key, value, node = '' } of failures.values()) {
        const isAnyNode = baseline.dutyOf(kind) === 'some node';
        const covers = (other: Attempt): boolean =>
          other.kind === kind &&
          other.op.key === key &&
          (isAnyNode || other.node === node) &&
          isSuccess(other);
        if (
          kinds.needsSession(f) ||
          !liveNodes.includes(node) ||
          !baseline.hasWorked(kind) ||
          clients.attempts.some(covers)
        )
          continue;
        const op = { f, key, value, thread: liveNodes.indexOf(node) };
        // The data of a user's workload may have changed, so that even a read is rightly rejected.
        this.demands.note(
          op,
          node,
          await clients.sendToAny(op, node),
          kinds.isUserWorkload || !kinds.isReadOnly(kind),
        );
        if (!(await this.meetDemands())) return false;
      }
    return true;
  }

  /** Waits for each open demand in turn, and returns whether all were met. */
  async meetDemands(): Promise<boolean> {
    for (let demand = this.demands.open[0]; demand !== undefined; demand = this.demands.open[0])
      if (!(await this.meet(demand))) return false;
    return true;
  }

  /** Releases the locks that have not expired, in the name of their holders. */
  async releaseLocks(): Promise<void> {
    const { holds, world, liveNodes } = this.liveness.state;
    for (const { process, node, release, until } of [...holds.held.values()])
      for (const target of new Set([node, ...liveNodes])) {
        if (until < world.now() || !liveNodes.includes(target)) continue;
        const attempt = await this.clients.send({ ...release, thread: 0 }, target, process);
        if (attempt.error === undefined) break;
        if (!isRejection(attempt)) return this.clients.disconnect();
      }
    this.clients.disconnect();
  }

  /** Reports the failures that no demand covers: a full store, and the refusals that only a run without faults can judge. */
  reportDoubts(): void {
    const { state, doubts } = this.liveness;
    const { baseline } = state;
    const { attempts } = this.clients;
    for (const group of groupBy(attempts, ({ kind, op }) => `${kind} ${op.key}`).values()) {
      const full = group.find(({ isFull }) => isFull);
      if (full === undefined || group.some(isSuccess)) continue;
      this.listener.onBlindSpot(`${describe({ kinds: [full.kind] })}, but the system is full`);
      doubts.isFull = true;
    }
    if (baseline.duties !== undefined) return;
    for (const group of groupBy(attempts, ({ kind, node }) => `${kind} ${node}`).values()) {
      const { kind, node } = group[0]!;
      const duty = baseline.dutyOf(kind);
      const unusual = group.filter(
        ({ error }) => error !== undefined && !baseline.isNormalError(kind, error),
      );
      const isServed = group.some(({ error }) => error === undefined);
      // One failure may be the last moment of an outage, and transactions conflict.
      const isLasting = !isServed || (unusual.length > 1 && !baseline.kinds.mayConflict(kind));
      const isOpen = baseline.hasWorked(kind)
        ? baseline.used.has(node) && (duty === undefined || duty === 'every node')
        : !attempts.some((other) => other.kind === kind && other.error === undefined);
      const { error } = unusual[0] ?? group[0]!;
      if (isOpen && isLasting)
        doubts.refusals.push({ kind, node, error: error!, isNeverServed: !baseline.hasWorked(kind) });
    }
  }

  /** Sends further operations of the workload at full speed, without waiting for a failed one. Returns their number. */
  async load({ count, demand, isPaced, change }: Load): Promise<number> {
    const { state } = this.liveness;
    const workload = state.continueWorkload();
    const paced = isPaced ? stagger(SECOND / state.test.spec.rate, workload) : workload;
    const keyed = change ? map(change, paced) : paced;
    let [sent, failures] = [0, 0];
    const limited: Generator = {
      next: (context) =>
        sent >= count || failures >= BATCH.failures || (demand && this.demands.isMet(demand))
          ? 'done'
          : keyed.next(context),
      observe: workload.observe?.bind(workload),
    };
    await playAside(state, timeLimit(BATCH.time, limited), async (op, home) => {
      const { kinds } = state.baseline;
      // A user's generator may be in the middle of a sequence that needs the thread's former connection.
      const isFirst = !this.startedThreads.has(op.thread);
      this.startedThreads.add(op.thread);
      if (isFirst && kinds.isUserWorkload) return ABANDONED;
      sent++;
      const target = this.targetOf(op, home, demand);
      const isSession = kinds.needsSession(op.f);
      const attempts = isSession
        ? [await this.clients.send(op, target)]
        : await this.clients.sendToAny(op, target);
      const { error, completion, node } = attempts.at(-1)!;
      if (demand ? error !== undefined : this.demands.note(op, target, attempts)) failures++;
      if (error === undefined) return { node, ...completion };
      const { liveNodes } = state;
      if (isSession)
        this.sessionNodes.set(op.thread, liveNodes[(liveNodes.indexOf(node) + 1) % liveNodes.length]!);
      return isSession || attempts.some((attempt) => attempt.completion.type === 'info')
        ? ABANDONED
        : completion;
    });
    return sent;
  }

  /** The node that gets an operation first. */
  private targetOf(op: Planned, home: NodeId, demand: Demand | undefined): NodeId {
    const { clients, liveness } = this;
    const { baseline, liveNodes } = liveness.state;
    const kind = baseline.kinds.kindOf(op);
    const connected = clients.nodeOf(op.thread);
    const preferred = baseline.kinds.needsSession(op.f)
      ? [connected, this.sessionNodes.get(op.thread)]
      : clients.refuses(kind, home) && (baseline.dutyOf(kind) ?? 'some node') === 'some node'
        ? [clients.serverOf(kind), connected]
        : [];
    const nodes = [demand?.isPinned ? demand.target : undefined, op.node, ...preferred, home, liveNodes[0]];
    return nodes.find((node) => liveNodes.includes(node!))!;
  }

  private async meet(demand: Demand): Promise<boolean> {
    const { demands } = this;
    const { state } = this.liveness;
    const { kinds } = state.baseline;
    const { op, kind } = demand;
    const { longestLease } = state.holds;
    const mayBeHeld = (): boolean => demands.isContended(demand) && state.holds.mayBeHeld(op.key);
    if (mayBeHeld() && longestLease > MINUTE && longestLease <= MAX_LEASE && !this.hasOutlastedLeases) {
      this.hasOutlastedLeases = true;
      await state.sleep(longestLease);
    }
    // A client may fail operations on a missing register, and the holder of a lock has to acquire it first.
    const change = (other: Planned): Planned =>
      op.key !== undefined && (kinds.needsValue(kind) || kinds.takesLock(other.f))
        ? { ...other, key: op.key }
        : other;
    let rounds = 0;
    const round = async (): Promise<Shortfall | undefined> => {
      const isRejected = await this.repeat(demand, rounds);
      const needsOthers = demand.subjects.length === 0 || kinds.isConditional(op.f) || kinds.needsValue(kind);
      // Most outages end when the repeated operation succeeds, so the other operations become rarer.
      const isDue = Number.isInteger(Math.log2(++rounds));
      if (kinds.needsSession(op.f) || (isRejected && needsOthers && isDue))
        await this.load({ count: FURTHER_OPERATIONS, demand, isPaced: rounds > 1, change });
      if (demands.isMet(demand)) return undefined;
      const excuse = 'a client that is gone may hold the lock, which has no lease of at most five minutes';
      return {
        ...demands.shortfallOf(demand, state.world.now()),
        ...(mayBeHeld() && longestLease > MAX_LEASE && { excuse }),
      };
    };
    return this.outages.awaitEnd(this.clients.attempts, round, (began) => this.confirm(demand, began));
  }

  /** Repeats a demand's operation with a new client, unless it needs a session. Returns whether every response was a rejection. */
  private async repeat(demand: Demand, round = 0): Promise<boolean> {
    const { clients, demands, liveness } = this;
    const { op, target, isPinned } = demand;
    if (liveness.state.baseline.kinds.needsSession(op.f) || demands.isMet(demand)) return false;
    // The nodes take turns, since the first request may use up a rate limit that they share.
    const { liveNodes } = liveness.state;
    const first = liveNodes[(liveNodes.indexOf(target) + round) % liveNodes.length]!;
    const attempts = isPinned ? [await clients.send(op, target)] : await clients.sendToAny(op, first);
    demands.noteRetry(demand, attempts);
    return attempts.at(-1)!.error !== undefined && attempts.some(isRejection);
  }

  /** Finds out what else fails after a demand has become overdue, and whether that proves a violation. */
  private async confirm(demand: Demand, began: Nanos): Promise<Shortfall | undefined> {
    const { demands } = this;
    const { world, baseline } = this.liveness.state;
    const { kinds } = baseline;
    const now = world.now();
    await this.load({ count: FURTHER_OPERATIONS });
    for (const other of demands.open) if (world.now() < now + BATCH.time) await this.repeat(other);
    if (demands.isMet(demand)) return undefined;
    const shortfall = demands.shortfallOf(demand, now);
    const own = demands.attemptsFor(demand).filter(({ time }) => time >= began + (now - began) / 4);
    const ofKind = demands.attemptsFor({ ...demand, subjects: [] });
    // One operation of a session or of a user's workload may rightly fail for ever, so the failure must recur with others.
    const mayBeRight = kinds.needsSession(demand.op.f) || (kinds.isUserWorkload && own.every(isRejection));
    const alike = (shortfall.values ? ofKind : demands.attemptsFor(demand)).filter(
      ({ time }) => time >= began,
    );
    const others = kinds.isUserWorkload ? alike : own;
    if (mayBeRight && !others.some((attempt) => attempt.op !== demand.op && !isSuccess(attempt)))
      return { ...shortfall, doubt: 'the workload did not generate such an operation again' };
    if (this.mayHaveFilled(demand, ofKind, own))
      return { ...shortfall, doubt: 'this check may have filled the store' };
    return shortfall;
  }

  /** Whether the system has accepted new data during this check, and has rejected all new data since its first rejection. */
  private mayHaveFilled(
    { op, kind, isPinned }: Demand,
    ofKind: readonly Attempt[],
    own: readonly Attempt[],
  ): boolean {
    const { baseline } = this.liveness.state;
    const creations = ofKind.filter(isSuccess).filter((attempt) => baseline.isNew(attempt.op));
    const firsts = [...groupBy(creations, (attempt) => attempt.op.key ?? attempt).values()].map(
      ([first]) => first!,
    );
    const rejected = ofKind.findIndex((attempt) => attempt.op === op);
    const isUpdate = !isPinned && !baseline.kinds.isReadOnly(kind) && baseline.isNew(op);
    const isLast = firsts.length > 0 && firsts.every((first) => ofKind.indexOf(first) < rejected);
    return isUpdate && isLast && own.every(isRejection);
  }
}
