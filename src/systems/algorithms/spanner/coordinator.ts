import type { Nanos } from '../../../core/world/nanos.ts';
import type { RequestId } from '../../../core/world/node-program.ts';
import type { GroupContext } from './context.ts';
import type { Locks } from './locks.ts';
import type { Entry, Group, GroupMessage, Outcome, Part, Reply, Txn } from './messages.ts';
import type { Replica } from './replica.ts';

/** The operations that a coordinator needs from the group that this node leads. */
export interface LedGroup {
  readonly group: Group;
  readonly replica: Replica;
  readonly locks: Locks;
  readonly surroundings: GroupContext;
  readonly monotonic: Nanos;
  /** Whether an entry with this name has been proposed and not yet applied. */
  isInFlight(name: string): boolean;
  /** Assigns a timestamp later than all timestamps that this leader has assigned before. */
  assign(atLeast: Nanos): Nanos;
  propose(name: string, entry: Entry): void;
  sendToLeader(message: GroupMessage): void;
  reply(request: RequestId, reply: Reply): void;
  setCommitWaitTimer(txn: Txn, delay: Nanos): void;
  holds(txn: Txn, part: Part): boolean;
  free(txn: Txn): void;
}

/** A transaction in the prepare phase. */
interface Collecting {
  readonly localPart: Part;
  readonly remoteParts: readonly Part[];
  readonly prepared: Map<Group, Nanos>;
  readonly since: Nanos;
}

/** Runs two-phase commit among group leaders, on the leader of the coordinating group (Corbett et al. 2012, §4.2.1). */
export class Coordinator {
  private readonly group: LedGroup;
  private readonly collecting = new Map<Txn, Collecting>();
  /** Client requests that wait for an outcome. */
  private readonly requests = new Map<Txn, RequestId>();
  /** For each transaction, the groups that have acknowledged its outcome. */
  private readonly finished = new Map<Txn, Set<Group>>();

  constructor(group: LedGroup) {
    this.group = group;
  }

  /** Starts committing a client's transaction. The first part belongs to this group. */
  begin(request: RequestId, txn: Txn, [localPart, ...remoteParts]: readonly Part[]): void {
    const { group } = this;
    if (localPart === undefined || !group.holds(txn, localPart)) {
      group.free(txn);
      group.reply(request, { type: 'aborted' });
      return;
    }
    group.locks.markCommitting(txn);
    this.requests.set(txn, request);
    this.collecting.set(txn, { localPart, remoteParts, prepared: new Map(), since: group.monotonic });
    this.prepareOrDecide(txn);
  }

  /** Handles a participant's vote: its prepare timestamp, or null if it cannot commit. */
  onPrepared(txn: Txn, by: Group, ts: Nanos | null): void {
    const collecting = this.collecting.get(txn);
    if (collecting === undefined) return;
    if (ts === null) {
      this.decide(txn, 'abort');
      return;
    }
    collecting.prepared.set(by, ts);
    this.prepareOrDecide(txn);
  }

  /** Called once the decision is in the log. */
  onDecided(txn: Txn): void {
    const outcome = this.group.replica.decided.get(txn)?.outcome;
    this.collecting.delete(txn);
    if (outcome === 'abort') this.announce(txn, outcome);
    else if (outcome !== undefined) this.commitWait(txn, outcome);
  }

  /** Called when the commit wait timer fires. */
  onCommitWaitTimer(txn: Txn): void {
    this.onDecided(txn);
  }

  /** Called once the outcome has taken effect in this group. */
  onEffect(txn: Txn): void {
    this.endIfAllAcknowledged(txn);
  }

  /** Handles a participant's acknowledgement of the outcome. */
  onFinished(txn: Txn, by: Group): void {
    const acknowledged = this.finished.get(txn) ?? new Set();
    this.finished.set(txn, acknowledged.add(by));
    this.endIfAllAcknowledged(txn);
  }

  /** Answers an in-doubt participant. A transaction that is neither decided nor in progress here is aborted. */
  onInquiry(txn: Txn, by: Group): void {
    const { group } = this;
    const decided = group.replica.decided.get(txn);
    if (decided === undefined) {
      if (!this.collecting.has(txn))
        group.propose(`decide ${txn}`, {
          f: 'decide',
          txn,
          part: null,
          participants: [by],
          outcome: 'abort',
        });
    } else if (this.mayAnnounce(decided.outcome)) {
      group.sendToLeader({ type: 'outcome', group: by, txn, by: group.group, outcome: decided.outcome });
    }
  }

  /** Periodic work: retransmits prepares and outcomes, and aborts transactions whose votes have timed out. */
  maintain(): void {
    const { group } = this;
    for (const [txn, { since }] of this.collecting) {
      if (group.monotonic - since > group.surroundings.settings['vote-timeout']) this.decide(txn, 'abort');
      else this.prepareOrDecide(txn);
    }
    for (const txn of group.replica.decided.keys()) this.onDecided(txn);
  }

  /** Called when this node loses leadership. Pending commits may still succeed, so their outcome is unknown. */
  resign(): void {
    this.collecting.clear();
    this.finished.clear();
    for (const request of this.requests.values()) this.group.reply(request, { type: 'unknown' });
    this.requests.clear();
  }

  /** Sends a prepare to each participant that has not prepared, or commits if all have. */
  private prepareOrDecide(txn: Txn): void {
    const { group } = this;
    const { remoteParts, prepared } = this.collecting.get(txn)!;
    const missing = remoteParts.filter((part) => !prepared.has(part.group));
    for (const part of missing)
      group.sendToLeader({ type: 'ask-prepare', group: part.group, txn, part, by: group.group });
    if (missing.length > 0 || group.isInFlight(`decide ${txn}`)) return;
    // The commit timestamp is at least every prepare timestamp, and at least TT.now().latest (§4.1.2: start).
    const ts = group.assign(Math.max(group.surroundings.time.latest(), ...prepared.values()));
    this.decide(txn, ts);
  }

  private decide(txn: Txn, outcome: Outcome): void {
    const { localPart, remoteParts } = this.collecting.get(txn)!;
    const participants = remoteParts.map((part) => part.group);
    this.group.propose(`decide ${txn}`, { f: 'decide', txn, part: localPart, participants, outcome });
  }

  /** Commit wait: hides a commit from its client and from readers until its timestamp has certainly passed (§4.1.2). */
  private commitWait(txn: Txn, outcome: Nanos): void {
    const { group } = this;
    if (this.mayAnnounce(outcome)) this.announce(txn, outcome);
    else group.setCommitWaitTimer(txn, Math.max(1, outcome - group.surroundings.time.earliest() + 1));
  }

  private mayAnnounce(outcome: Outcome): boolean {
    const { time, bugs } = this.group.surroundings;
    return outcome === 'abort' || time.after(outcome) || bugs.has('no-commit-wait');
  }

  private announce(txn: Txn, outcome: Outcome): void {
    const { group } = this;
    const request = this.requests.get(txn);
    this.requests.delete(txn);
    if (request !== undefined)
      group.reply(request, outcome === 'abort' ? { type: 'aborted' } : { type: 'committed' });
    if (group.replica.open.has(txn)) group.propose(`finish ${txn}`, { f: 'finish', txn, outcome });
    else if (outcome === 'abort') group.free(txn);
    for (const to of group.replica.decided.get(txn)?.participants ?? [])
      if (this.finished.get(txn)?.has(to) !== true)
        group.sendToLeader({ type: 'outcome', group: to, txn, by: group.group, outcome });
    this.endIfAllAcknowledged(txn);
  }

  private endIfAllAcknowledged(txn: Txn): void {
    const { replica } = this.group;
    const decided = replica.decided.get(txn);
    if (decided === undefined || replica.open.has(txn)) return;
    const acknowledged = this.finished.get(txn);
    if (!decided.participants.every((group) => acknowledged?.has(group) === true)) return;
    this.group.propose(`end ${txn}`, { f: 'end', txn });
  }
}
