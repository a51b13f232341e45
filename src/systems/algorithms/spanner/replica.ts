import type { Nanos } from '../../../core/world/nanos.ts';
import type { StateMachine } from '../shared/multi-paxos/node.ts';
import type { Answer, Operation } from '../shared/state-machine.ts';
import type { Entry, Group, Outcome, Part, Txn } from './messages.ts';

/** A transaction that is prepared or decided, but has not yet taken effect in this group. */
export interface OpenTransaction {
  readonly part: Part | null;
  readonly coordinator: Group;
  /** A lower bound on the commit timestamp. */
  readonly ts: Nanos;
}

/** A decision in the coordinator's group, kept until every participant has acknowledged it. */
export interface Decided {
  readonly outcome: Outcome;
  readonly participants: readonly Group[];
}

interface Version {
  readonly ts: Nanos;
  readonly value: unknown;
}

/** The replicated state machine of one group. */
export class Replica implements StateMachine {
  readonly open = new Map<Txn, OpenTransaction>();
  readonly decided = new Map<Txn, Decided>();
  /** Transactions that have taken effect here, or never will. */
  readonly finished = new Set<Txn>();
  /** The highest timestamp of any applied entry: the Paxos safe time (Corbett et al. 2012, §4.1.3). */
  last: Nanos = 0;
  private readonly versions = new Map<string, Version[]>();
  private readonly group: Group;
  private readonly initialValues: ReadonlyMap<string, unknown>;
  private readonly applied: (entry: Entry) => void;

  /** `applied` is called after each entry is applied. */
  constructor(group: Group, initialValues: ReadonlyMap<string, unknown>, applied: (entry: Entry) => void) {
    this.group = group;
    this.initialValues = initialValues;
    this.applied = applied;
  }

  perform({ value }: Operation): Answer {
    const entry = value as Entry;
    this.apply(entry);
    this.applied(entry);
    return { type: 'ok', value: null };
  }

  /**
   * Whether this replica has every write that a read at `t` must see (§4.1.3): the log has reached `t`, and no open
   * transaction can still commit at or before `t`.
   */
  isSafe(t: Nanos): boolean {
    if (this.last < t) return false;
    for (const { ts } of this.open.values()) if (ts <= t) return false;
    return true;
  }

  /** The value of `key` at time `t`. */
  read(key: string, t: Nanos = Number.POSITIVE_INFINITY): unknown {
    const versions = this.versions.get(key) ?? [];
    return versions.findLast(({ ts }) => ts <= t)?.value ?? this.initialValues.get(key) ?? null;
  }

  /** Every key that ever had a value here. */
  keys(): string[] {
    return [...new Set([...this.initialValues.keys(), ...this.versions.keys()])];
  }

  private apply(entry: Entry): void {
    switch (entry.f) {
      case 'prepare':
        this.advance(entry.ts);
        if (!this.finished.has(entry.txn)) this.open.set(entry.txn, entry);
        break;
      case 'decide':
        this.decide(entry);
        break;
      case 'finish':
        this.finish(entry.txn, entry.outcome);
        break;
      case 'end':
        this.decided.delete(entry.txn);
        break;
      case 'tick':
        this.advance(entry.ts);
        break;
    }
  }

  /** Records a decision. The first one is final, as an earlier leader may already have decided. */
  private decide({ txn, part, participants, outcome }: Extract<Entry, { f: 'decide' }>): void {
    if (this.decided.has(txn)) return;
    this.decided.set(txn, { outcome, participants });
    if (outcome === 'abort') return;
    this.open.set(txn, { part, coordinator: this.group, ts: outcome });
    this.advance(outcome);
  }

  private finish(txn: Txn, outcome: Outcome): void {
    const open = this.open.get(txn);
    this.open.delete(txn);
    this.finished.add(txn);
    if (outcome === 'abort') return;
    this.advance(outcome);
    for (const [key, value] of open?.part?.writes ?? []) {
      const versions = this.versions.get(key);
      if (versions === undefined) this.versions.set(key, [{ ts: outcome, value }]);
      else versions.push({ ts: outcome, value });
    }
  }

  private advance(ts: Nanos): void {
    this.last = Math.max(this.last, ts);
  }
}
