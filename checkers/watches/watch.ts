import type { History } from '../../histories/history.ts';
import type { Nanos } from '../../histories/op.ts';
import type {
  PollRequest,
  PollResult,
  WatchEvent,
  WatchRequest,
  WatchResult,
} from '../../histories/watch-operations.ts';
import type { Checker, Verdict } from '../checker.ts';
import { Findings } from '../findings.ts';
import type { AnomalyName } from '../glossary/anomalies.ts';
import { formatTime, formatValue, nameOp } from '../history/describe.ts';
import { type Operation, operationsOf } from '../history/operations.ts';
import { type Phrase, phrase } from '../history/phrase.ts';
import { ChangeLog, changeEvidence, describeChange } from './change-log.ts';
import { Compactions, UNRECORDED } from './compactions.ts';
import { type Claim, describeClaim, KeyStates } from './key-states.ts';
import { type Polled, Stalls, takenAt } from './stalls.ts';

/** A kind of anomaly, alone or with its subtype. */
type Kind = AnomalyName | readonly [AnomalyName, subtype: string];

/** How long a watch may deliver nothing although a change is due and no fault delays it. */
export const MAX_STALL: Nanos = 10e9;

/**
 * Checks the guarantees of a change feed (etcd, "KV API guarantees"): each watch delivers changes in the order of their revisions, once,
 * in whole revisions, with their previous values, and without gaps from its start revision on. A progress notification follows all events
 * up to its revision, and never goes back. A watch ends only if its revisions were compacted, and does not stall for `within` (ns).
 * `watch-operations.ts` describes the operations.
 */
export function watch({ within = MAX_STALL }: { readonly within?: Nanos } = {}): Checker {
  return {
    name: 'watch',
    about:
      'watches deliver every change once, in order and in time, and progress notifications never overtake events',
    looksAt: ['watch', 'poll'],
    check: (history) => new WatchCheck(history, within).verdict(),
  };
}

/** A revision that a watch has reached, and the operation that shows it. */
interface Mark {
  readonly revision: number;
  readonly by: Operation;
}

/** The progress of one watch. */
interface Position {
  readonly name: string;
  readonly key: string | null;
  readonly opened: Operation;
  /** Every later event must have a greater revision than this. */
  readonly start: Mark;
  lastEvent?: Mark;
  /** The last event or progress notification. */
  reached?: Mark;
  /** The watch must still deliver every change after this revision. */
  covered: number;
  /** Whether the watch was cancelled or had a violation, after which it is no longer checked. */
  isOver: boolean;
  hasStalled?: boolean;
}

interface Stream extends Polled {
  readonly positions: readonly Position[];
}

class WatchCheck {
  private readonly history: History;
  private readonly within: Nanos;
  private readonly findings: Findings;
  private readonly log: ChangeLog;
  private readonly states: KeyStates;
  private readonly compactions: Compactions;
  private readonly stalls: Stalls;
  private readonly counts = { watches: 0, events: 0, notifications: 0, compacted: 0 };
  /** The highest revision that any watch delivered. */
  private delivered = 0;

  constructor(history: History, within: Nanos) {
    const operations = operationsOf(history);
    this.history = history;
    this.within = within;
    this.findings = new Findings(history);
    this.log = new ChangeLog(operations);
    this.states = new KeyStates(this.log, operations);
    this.compactions = new Compactions(history, operations);
    this.stalls = new Stalls(history, operations);
    const streams = new Map<number, Stream>();
    for (const op of operations) {
      if (op.f !== 'watch' && op.f !== 'poll') continue;
      const { stream: id } = op.argument as WatchRequest | PollRequest;
      if (op.f === 'watch' && op.outcome === 'ok') streams.set(id, this.open(op));
      if (op.f === 'poll' && op.outcome === 'ok' && streams.has(id)) this.poll(op, streams.get(id)!);
    }
  }

  verdict(): Verdict {
    const { counts, delivered } = this;
    const vacuous: string[] = [];
    if (counts.events === 0) vacuous.push('no watch ever delivered an event');
    else if (this.log.after(delivered, null) !== undefined)
      vacuous.push('no watch delivered the last acknowledged change, so missing events could go unnoticed');
    return this.findings.verdict('watch', {
      counts,
      compared: { count: counts.events, unit: 'event' },
      vacuous,
    });
  }

  private open(opened: Operation): Stream {
    const { stream, watches, slow } = opened.argument as WatchRequest;
    const { created } = opened.result as WatchResult;
    this.counts.watches += watches.length;
    const positions = watches.map(({ from, key }, i) => ({
      name: `watch ${i} of stream ${stream}`,
      key,
      opened,
      // A watch without a start revision begins at some moment before its creation is confirmed.
      start: { revision: from === null ? 0 : from - 1, by: opened },
      covered: from === null ? created[i]! : from - 1,
      isOver: false,
    }));
    return { opened, positions, readingSince: slow ? Number.POSITIVE_INFINITY : 0, probes: [] };
  }

  private poll(op: Operation, stream: Stream): void {
    const { drain, progress } = op.argument as PollRequest;
    const { messages, closed } = op.result as PollResult;
    const { positions } = stream;
    if (drain) stream.readingSince = Math.min(stream.readingSince, op.startTime);
    if (progress) stream.probes.push(op.startTime);
    for (const message of messages) {
      const addressed =
        message.watch === undefined ? positions : positions.slice(message.watch, message.watch + 1);
      for (const position of addressed) {
        if (position.isOver) continue;
        if ('events' in message) this.events(position, message.events, op);
        else if ('compacted' in message) this.compacted(position, message.compacted, op);
        else this.progress(position, message.progress, op);
      }
    }
    if (closed) stream.readingSince = Number.POSITIVE_INFINITY;
    for (const position of positions)
      if (!position.isOver && !position.hasStalled) this.checkStall(stream, position, op);
  }

  /** Checks the events of one message. */
  private events(position: Position, events: readonly WatchEvent[], op: Operation): void {
    /** The keys that the message has delivered in the current revision. */
    const keys = new Set<string>();
    for (const [i, event] of events.entries()) {
      const [revision, key] = event;
      this.counts.events++;
      this.delivered = Math.max(this.delivered, revision);
      this.checkEvent(position, event, op, keys.has(key));
      if (position.isOver) return;
      this.checkPrevious(position, event, op);
      keys.add(key);
      if (events[i + 1]?.[0] === revision) continue;
      const missing = this.log
        .at(revision)
        .find((change) => watches(position, change.key) && !keys.has(change.key));
      if (missing !== undefined) {
        const why = () =>
          phrase`that message lacks ${describeChange(missing)}. ${changeEvidence(this.history, missing)}`;
        this.reject('watch-split', position, revision, [missing.witness, op], why);
        return;
      }
      keys.clear();
      position.lastEvent = position.reached = { revision, by: op };
      position.covered = revision;
    }
  }

  private checkEvent(
    position: Position,
    [revision, key, value]: WatchEvent,
    op: Operation,
    isRepeated: boolean,
  ): void {
    const { history } = this;
    const { start, reached, opened } = position;
    const reject = (kind: Kind, ops: readonly Operation[], why: () => Phrase, about?: string): void =>
      this.reject(kind, position, revision, [...ops, op], why, about);

    const skipped = this.log.after(position.covered, position.key);
    if (reached !== undefined && reached.revision > start.revision && revision <= reached.revision)
      reject(
        ['watch-order', 'old revision'],
        [reached.by],
        () =>
          phrase`it had reached revision ${reached.revision} earlier, in ${nameOp(history, reached.by.event)}.`,
      );
    else if (revision <= start.revision)
      reject(
        ['watch-order', 'before its start'],
        [opened],
        () =>
          phrase`it was to start at revision ${start.revision + 1}, as set by ${nameOp(history, opened.event, 'watch request')}.`,
      );
    else if (isRepeated)
      reject(
        ['watch-order', 'duplicate'],
        [],
        () => phrase`that message contains the change of ${formatValue(key)} twice.`,
      );
    else if (!watches(position, key))
      reject(
        'unexpected',
        [],
        () =>
          phrase`the event is for key ${formatValue(key)}, and the watch covers only ${formatValue(position.key)}.`,
      );
    else if ((this.log.writersOf(key, value)[0]?.begin ?? op.end) >= op.end)
      reject(
        'unexpected',
        [],
        () =>
          phrase`the event ${value === null ? 'deletes' : `writes ${formatValue(value)} to`} ${formatValue(key)}, which no client had requested.`,
      );
    else if (skipped !== undefined && skipped.revision < revision)
      reject(
        ['watch-gap', skipped.value === null ? 'deletion' : 'write'],
        [opened, skipped.witness],
        () => phrase`it had skipped ${describeChange(skipped)}. ${changeEvidence(history, skipped)}`,
        skipped.key,
      );
  }

  /** Reports an invalid delivery, and stops checking its watch. The last of `ops` is the poll. */
  private reject(
    named: Kind,
    position: Position,
    revision: number,
    ops: readonly Operation[],
    why: () => Phrase,
    key?: string,
  ): void {
    position.isOver = true;
    const [kind, subtype] = typeof named === 'string' ? [named] : named;
    const message = () =>
      phrase`In ${nameOp(this.history, ops.at(-1)!.event)}, ${position.name} delivered revision ${revision}. But ${why()}`;
    this.findings.add(
      kind,
      ops.map(({ event }) => event),
      message,
      key,
      () => ({ subtype }),
    );
  }

  /** Checks an event's claims about the state of its key before the change. */
  private checkPrevious(
    position: Position,
    [revision, key, value, isCreation, previous]: WatchEvent,
    op: Operation,
  ): void {
    // If revisions were reused, a revision no longer identifies a key's value.
    if (this.log.conflicts.length > 0 || (isCreation === undefined && previous === undefined)) return;
    const { history, states } = this;
    const before = { key, revision: revision - 1 };
    const claims: Claim[] = [
      ...(previous === undefined ? [] : [{ ...before, modified: previous[0], value: previous[1] }]),
      ...(isCreation === undefined ? [] : [{ ...before, exists: value === null || !isCreation }]),
    ];
    const got = () =>
      phrase`In ${nameOp(history, op.event)}, ${position.name} delivered revision ${revision}`;
    const claim = claims.find((one) => !states.allows(one, op));
    if (claim !== undefined) {
      const { events, words } = states.refutation(history, claim);
      const message = () => phrase`${got()}. The event says that ${describeClaim(claim)}, but ${words}`;
      this.findings.add('wrong-previous', [...events, op.event], message, key);
    } else if (
      (position.opened.argument as WatchRequest).previous &&
      previous === undefined &&
      !isCreation &&
      !this.compactions.mayHaveDiscarded(before.revision, op)
    ) {
      const message = () =>
        phrase`${got()} without the previous value of ${formatValue(key)}, although the watch had requested previous values and that value had not been compacted.`;
      this.findings.add('wrong-previous', [position.opened.event, op.event], message, key);
    }
  }

  private compacted(position: Position, oldest: number, op: Operation): void {
    const { history } = this;
    const { revision, by } = position.lastEvent ?? position.start;
    this.counts.compacted++;
    position.isOver = true;
    const cancelled = () =>
      phrase`In ${nameOp(history, op.event)}, the store cancelled ${position.name}, claiming that the revisions before ${oldest} had been compacted`;
    if (oldest <= revision + 1) {
      const message = () =>
        phrase`${cancelled()}. But the watch had already reached revision ${revision}${by === op ? '' : phrase` in ${nameOp(history, by.event)}`}, so it needed none of those revisions.`;
      this.findings.add('wrong-compaction', [by.event, op.event], message);
    } else if (!this.compactions.mayHaveKeptFrom(oldest, op)) {
      const message = () => phrase`${cancelled()}. But no such compaction had begun. ${UNRECORDED}`;
      this.findings.add('wrong-compaction', [position.opened.event, op.event], message);
    }
  }

  /** After a wrong notification, the events that follow are checked as if it had not been sent. */
  private progress(position: Position, revision: number, op: Operation): void {
    const { history, findings } = this;
    const { reached, opened } = position;
    const due = this.log.after(position.covered, position.key);
    const notified = () =>
      phrase`In ${nameOp(history, op.event)}, ${position.name} got a progress notification for revision ${revision}`;
    this.counts.notifications++;
    if (reached !== undefined && revision < reached.revision) {
      const where = () =>
        reached.by === op ? 'earlier in that poll' : phrase`in ${nameOp(history, reached.by.event)}`;
      const message = () =>
        phrase`${notified()}. But the watch had already reached revision ${reached.revision} ${where()}.`;
      findings.add('progress-order', [reached.by.event, op.event], message);
    } else if (due !== undefined && due.revision <= revision) {
      const message = () =>
        phrase`${notified()}. But the watch had not yet delivered ${describeChange(due)}. ${changeEvidence(history, due)}`;
      findings.add('early-progress', [opened.event, due.witness.event, op.event], message, due.key);
    } else {
      position.covered = Math.max(position.covered, revision);
      position.reached = { revision, by: op };
    }
  }

  private checkStall(stream: Stream, position: Position, op: Operation): void {
    const { history, within } = this;
    const due = this.log.after(position.covered, position.key);
    const lastDelivery = position.lastEvent?.by.endTime ?? 0;
    const now = takenAt(op);
    if (due === undefined || now - Math.max(lastDelivery, due.witness.endTime) < within) return;
    const since = this.stalls.owedSince(stream, op, due, lastDelivery);
    if (now - since < within) return;
    position.hasStalled = true;
    this.findings.add(
      'watch-stalled',
      [position.opened.event, due.witness.event, op.event],
      () =>
        phrase`At ${nameOp(history, op.event)}, ${position.name} had still not delivered ${describeChange(due)}. ${changeEvidence(history, due)}
        The stream was open and unaffected by faults, but the watch had delivered no event for ${formatTime(now - since)}. The limit is ${formatTime(within)}.`,
      due.key,
    );
  }
}

function watches(position: Position, key: string): boolean {
  return position.key === null || position.key === key;
}
