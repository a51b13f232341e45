import type { History } from '../../histories/history.ts';
import type {
  PollRequest,
  PollResult,
  WatchEvent,
  WatchRequest,
  WatchResult,
} from '../../histories/watch-operations.ts';
import type { Checker, Verdict } from '../checker.ts';
import { Findings } from '../findings.ts';
import { describeOp, formatValue } from '../history/describe.ts';
import { type Operation, operationsOf } from '../history/operations.ts';
import { phrase } from '../history/phrase.ts';
import { ChangeLog, describeChange, writtenBy } from './change-log.ts';

/**
 * Checks the guarantees of a change feed (etcd, "KV API guarantees"): each watch delivers changes in the order of their revisions, once,
 * and without gaps from its start revision on, and a progress notification follows all events up to its revision. A watch may lag by any
 * amount, and may end when its revisions were compacted. `watch-operations.ts` describes the operations.
 */
export function watch(): Checker {
  return {
    name: 'watch',
    about: 'watches deliver every change once and in order, and progress notifications never overtake events',
    looksAt: ['watch', 'poll'],
    check: (history) => new WatchCheck(history).verdict(),
  };
}

/** How far one watch has come. */
interface Position {
  readonly name: string;
  readonly key: string | null;
  readonly opened: Operation;
  /** No later event may have this revision or an older one. */
  floor: number;
  /** The operation that set the floor. */
  floorBy: Operation;
  /** Every change after this revision is still due. */
  covered: number;
  /** It was cancelled or has shown a violation, so that nothing more is required of it. */
  isOver: boolean;
}

class WatchCheck {
  private readonly history: History;
  private readonly findings: Findings;
  private readonly log: ChangeLog;
  /** The changes that clients may have made, as JSON of key and value. */
  private readonly attempted = new Set<string>();
  private readonly counts = { watches: 0, events: 0, notifications: 0, compacted: 0 };

  constructor(history: History) {
    const operations = operationsOf(history);
    this.history = history;
    this.findings = new Findings(history);
    this.log = new ChangeLog(operations);
    for (const op of operations)
      if (op.outcome !== 'fail' && (op.f === 'put' || op.f === 'delete'))
        this.attempted.add(JSON.stringify([String(op.key), op.f === 'put' ? writtenBy(op) : null]));
    const streams = new Map<number, Position[]>();
    for (const op of operations) {
      if (op.outcome !== 'ok') continue;
      if (op.f === 'watch') streams.set((op.argument as WatchRequest).stream, this.open(op));
      if (op.f === 'poll') this.poll(op, streams.get((op.argument as PollRequest).stream) ?? []);
    }
  }

  verdict(): Verdict {
    const { counts } = this;
    return this.findings.verdict('watch', {
      counts,
      vacuous: counts.events === 0 ? ['no watch ever delivered an event'] : [],
    });
  }

  private open(op: Operation): Position[] {
    const { stream, watches } = op.argument as WatchRequest;
    const { created } = op.result as WatchResult;
    this.counts.watches += watches.length;
    return watches.map(({ from, key }, i) => ({
      name: `Watch ${i} of stream ${stream}`,
      key,
      opened: op,
      // A watch from now begins at some moment before its creation is confirmed.
      floor: from === null ? 0 : from - 1,
      floorBy: op,
      covered: from === null ? created[i]! : from - 1,
      isOver: false,
    }));
  }

  private poll(op: Operation, positions: readonly Position[]): void {
    for (const message of (op.result as PollResult).messages) {
      const addressed =
        message.watch === undefined ? positions : positions.slice(message.watch, message.watch + 1);
      for (const position of addressed) {
        if ('events' in message) {
          for (const event of message.events) if (!position.isOver) this.event(position, event, op);
        } else if ('compacted' in message) {
          this.counts.compacted++;
          position.isOver = true;
        } else if (!position.isOver) this.progress(position, message.progress, op);
      }
    }
  }

  private event(position: Position, [revision, key, value]: WatchEvent, op: Operation): void {
    const { history, findings } = this;
    const { name, floor, floorBy } = position;
    const got = () => phrase`${name} delivered revision ${revision} in ${describeOp(history, op.event)}`;
    const skipped = this.log.after(position.covered, position.key);
    const isWatched = position.key === null || position.key === key;
    this.counts.events++;
    position.isOver = true;
    if (revision <= floor) {
      const before =
        floorBy.f === 'watch'
          ? `it was to start at revision ${floor + 1}`
          : `it had reached revision ${floor}`;
      const message = () => phrase`${got()}, but ${before}: ${describeOp(history, floorBy.event)}.`;
      findings.add('watch-order', [floorBy.event, op.event], message);
    } else if (!isWatched || !this.attempted.has(JSON.stringify([key, value]))) {
      const why = isWatched ? 'no client made that change' : 'it does not watch that key';
      const message = () =>
        phrase`${got()}, which sets ${formatValue(key)} to ${formatValue(value)}, but ${why}.`;
      findings.add('unexpected', [op.event], message);
    } else if (skipped !== undefined && skipped.revision < revision) {
      const message = () => phrase`${got()}, but skipped ${describeChange(history, skipped)}.`;
      findings.add(
        'watch-gap',
        [position.opened.event, skipped.witness.event, op.event],
        message,
        skipped.key,
      );
    } else Object.assign(position, { floor: revision, floorBy: op, covered: revision, isOver: false });
  }

  private progress(position: Position, revision: number, op: Operation): void {
    const { history } = this;
    const due = this.log.after(position.covered, position.key);
    this.counts.notifications++;
    if (due !== undefined && due.revision <= revision) {
      const message = () =>
        phrase`${position.name} was notified of progress to revision ${revision} in ${describeOp(history, op.event)},
          but had not delivered ${describeChange(history, due)}.`;
      this.findings.add(
        'early-progress',
        [position.opened.event, due.witness.event, op.event],
        message,
        due.key,
      );
      // The events that follow are still checked, as if the notification had not been sent.
      return;
    }
    position.covered = Math.max(position.covered, revision);
    if (revision > position.floor) Object.assign(position, { floor: revision, floorBy: op });
  }
}
