import { identity } from '../../../../checkers/history/identity.ts';
import { rejectionOf } from '../../../../histories/rejections.ts';
import type { NodeId } from '../../../core/faults/fault.ts';
import type { Planned } from '../../../core/generator/generator.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { Baseline } from './baseline.ts';
import { type Attempt, isRejection, isSuccess } from './check-clients.ts';
import type { Shortfall } from './outages.ts';

/** A failed operation that must be served within the bound. A success of the same kind with the same subjects will do too. */
export interface Demand {
  readonly op: Planned;
  readonly kind: string;
  /** The node that it was meant for. */
  readonly target: NodeId;
  /** Whether that node itself must serve it. */
  readonly isPinned: boolean;
  /** Its keys, or else its value. Empty if any operation of its kind will do. */
  subjects: readonly unknown[];
  /** The index of the first attempt whose success counts. */
  since: number;
  /** Whether it may have taken effect, so that the system may reject it as a duplicate. */
  mayBeDuplicate: boolean;
}

/** The operations that a system has failed after healing, and still has to serve. */
export class Demands {
  private readonly baseline: Baseline;
  private readonly attempts: readonly Attempt[];
  private readonly all = new Map<unknown, Demand>();
  /** The demands whose own operation was served. */
  private readonly served = new Set<Demand>();

  /** `attempts` keeps growing. */
  constructor(baseline: Baseline, attempts: readonly Attempt[]) {
    this.baseline = baseline;
    this.attempts = attempts;
  }

  /** The unmet demands, with the likely causes first: a failure on all nodes, then on one node, and last a lock that is held. */
  get open(): Demand[] {
    for (const [id, demand] of this.all) if (this.isMet(demand)) this.all.delete(id);
    const rankOf = (demand: Demand): number => (this.isContended(demand) ? 2 : Number(demand.isPinned));
    return [...this.all.values()].sort((a, b) => rankOf(a) - rankOf(b));
  }

  /** Records the attempts of one operation that was meant for `target`. Returns whether a failure has left a demand. */
  note(op: Planned, target: NodeId, attempts: readonly Attempt[], mayBeDuplicate = false): boolean {
    const { baseline } = this;
    const { kinds } = baseline;
    const { kind, error, node, completion } = attempts.at(-1)!;
    const isServed = error === undefined && rejectionOf(completion) !== 'contention';
    if ((isServed && node === target) || !baseline.hasWorked(kind)) return false;
    const duty = baseline.used.has(target) ? baseline.dutyOf(kind) : undefined;
    const isDue = duty === 'every node' || duty === 'every operation';
    if (isServed && !isDue) return false;
    const demands = [this.add(op, target, isServed, isServed && duty === 'every node')];
    // An operation of a session goes to one node only.
    if (kinds.needsSession(op.f) && isDue && error !== undefined)
      demands.push(this.add(op, target, true, true));
    demands[0]!.mayBeDuplicate ||= mayBeDuplicate || (isServed && !kinds.isReadOnly(kind));
    this.noteFailures(demands[0]!, isServed ? attempts.slice(0, -1) : attempts);
    const isHeld = error === undefined && !isServed;
    return !isHeld && demands.some((demand) => !this.isMet(demand));
  }

  /** Records the attempts that have repeated a demand's operation. */
  noteRetry(demand: Demand, attempts: readonly Attempt[]): void {
    const { error, completion } = attempts.at(-1)!;
    // After a mismatch, another operation has to show that the node can write.
    if (this.baseline.kinds.isMismatch(demand.op.f, completion)) [demand.subjects, demand.since] = [[], 0];
    else if (error === undefined) {
      this.served.add(demand);
      this.note(demand.op, demand.target, attempts);
    } else this.noteFailures(demand, attempts);
  }

  isMet(demand: Demand): boolean {
    if (this.served.has(demand)) return true;
    const successes = this.attemptsFor(demand, demand.since).filter(showsService);
    const served = new Set(successes.flatMap(({ op }) => this.subjectsOf(op)));
    return successes.length > 0 && demand.subjects.every((subject) => served.has(subject));
  }

  /** The attempts that a demand is about. */
  attemptsFor({ kind, isPinned, target, subjects }: Demand, from = 0): Attempt[] {
    return this.attempts
      .slice(from)
      .filter((attempt) => attempt.kind === kind && (!isPinned || attempt.node === target))
      .filter(({ op }) => subjects.length === 0 || this.subjectsOf(op).some((key) => subjects.includes(key)));
  }

  /** Whether its latest attempt has found a lock held. */
  isContended(demand: Demand): boolean {
    const latest = this.attemptsFor(demand).at(-1);
    return latest !== undefined && rejectionOf(latest.completion) === 'contention';
  }

  /** Describes a demand, together with the other demands that have failed in the same way since `time`. */
  shortfallOf(demand: Demand, time: Nanos): Shortfall {
    const hasFailed = (other: Demand): boolean =>
      this.attemptsFor(other).some((attempt) => attempt.time >= time);
    const peers = [
      demand,
      ...this.open.filter((other) => other.isPinned === demand.isPinned && hasFailed(other)),
    ];
    const isDead = (other: Demand): boolean =>
      !this.attemptsFor({ ...other, subjects: [] }).some(showsService);
    const [dead, { kind, op, target, isPinned }] = [peers.filter(isDead), demand];
    if (dead.includes(demand)) {
      const kinds = unique(dead.flatMap((other) => (!isPinned || other.target === target ? other.kind : [])));
      const nodes = unique(dead.flatMap((other) => (other.kind === kind ? other.target : [])));
      return { kinds, ...(isPinned && { nodes: nodes.sort() }) };
    }
    const alike = peers.filter((other) => other.kind === kind && (!isPinned || other.target === target));
    const subjects =
      this.baseline.kinds.keysOf(op).length > 0
        ? { keys: unique(alike.flatMap((other) => this.unservedKeysOf(other))) }
        : { values: unique(alike.map((other) => other.op.value)) };
    return { kinds: [kind], ...(isPinned && { nodes: [target] }), ...subjects };
  }

  private unservedKeysOf(demand: Demand): unknown[] {
    const keys = this.baseline.kinds.keysOf(demand.op);
    return keys.filter((key) => keys.length === 1 || !this.isMet({ ...demand, subjects: [key] }));
  }

  private add(op: Planned, target: NodeId, isPinned: boolean, isAboutKind: boolean): Demand {
    const { kinds } = this.baseline;
    const kind = kinds.kindOf(op);
    const isSession = kinds.needsSession(op.f);
    // A later session has other values. It has the same keys, unless they name the contenders for one lock.
    const recurs = !isSession || (kinds.keysOf(op).length > 0 && !kinds.mayConflict(kind));
    const subjects = isAboutKind || !recurs ? [] : this.subjectsOf(op);
    const id = identity([kind, isPinned && target, subjects]);
    const known = this.all.get(id);
    if (known !== undefined && !this.isMet(known)) return known;
    // These may rightly fail at times, so one success is enough.
    const since = isAboutKind || isSession || kinds.isUserWorkload ? 0 : this.attempts.length;
    const demand = { op, kind, target, isPinned, subjects, since, mayBeDuplicate: false };
    this.all.set(id, demand);
    return demand;
  }

  /** If the nodes may be right to reject this very operation, another one of its kind has to succeed instead. */
  private noteFailures(demand: Demand, failures: readonly Attempt[]): void {
    const { baseline } = this;
    const { kind, op } = demand;
    const isNormal = failures.every(({ error }) => baseline.isNormalError(kind, error ?? ''));
    const mayBeRight = demand.mayBeDuplicate || (baseline.kinds.isConditional(op.f) && isNormal);
    if (mayBeRight && failures.every(isRejection) && !baseline.isRepeatable(op))
      [demand.subjects, demand.since] = [[], 0];
    demand.mayBeDuplicate ||=
      !baseline.kinds.isReadOnly(kind) && failures.some(({ completion }) => completion.type === 'info');
  }

  /** The data that may decide an operation's shard. */
  private subjectsOf(op: Planned): unknown[] {
    const keys = this.baseline.kinds.keysOf(op);
    return keys.length > 0 ? keys : [identity(op.value)];
  }
}

/** A mismatch is served too, but does not show that the node could have written. */
function showsService(attempt: Attempt): boolean {
  return isSuccess(attempt) || attempt.isFull;
}

function unique<T>(items: readonly T[]): T[] {
  return [...new Set(items)];
}
