import type { History } from '../../histories/history.ts';
import type { ScanRequest, ScanResult, WatchResult } from '../../histories/watch-operations.ts';
import type { Checker, Verdict } from '../checker.ts';
import { Findings } from '../findings.ts';
import { count, nameOp } from '../history/describe.ts';
import { type Operation, operationsOf } from '../history/operations.ts';
import { type Phrase, phrase } from '../history/phrase.ts';
import { ChangeLog, describeChange, eventsOf } from './change-log.ts';
import { claimsOf, requestedRevision } from './claims.ts';
import { Compactions, UNRECORDED } from './compactions.ts';
import { type Claim, describeClaim, KeyStates } from './key-states.ts';
import { REVISED, revisionOf, writesMadeBy } from './writes.ts';

/**
 * Checks that revisions are a linearization: each write has a revision of its own, revisions never decrease in real time, a read returns
 * the state at its revision, and a revision is reported as compacted or as future exactly when it is. `watch-operations.ts` describes the
 * operations.
 */
export function revisions(): Checker {
  return {
    name: 'revisions',
    about: 'revisions never decrease, name one write each, and determine what reads return',
    looksAt: [...REVISED, 'compact'],
    check: (history) => new RevisionCheck(history).verdict(),
  };
}

/** A revision that the store had reached when an operation completed. */
interface Reached {
  readonly revision: number;
  readonly by: Operation;
}

class RevisionCheck {
  private readonly history: History;
  private readonly findings: Findings;
  private readonly operations: readonly Operation[];
  /** The acknowledged operations that returned a revision. */
  private readonly revised: readonly Operation[];
  private readonly log: ChangeLog;

  constructor(history: History) {
    this.history = history;
    this.findings = new Findings(history);
    this.operations = operationsOf(history);
    this.revised = this.operations.filter(({ f, outcome }) => outcome === 'ok' && REVISED.includes(f));
    this.log = new ChangeLog(this.operations);
  }

  verdict(): Verdict {
    const { findings, revised } = this;
    this.checkOrder();
    this.checkUniqueness();
    // If revisions were reused, a revision no longer identifies a key's value.
    if (!findings.any) {
      this.checkResults();
      this.checkIncrements();
      this.checkCompactions();
    }
    const vacuous = revised.some((op) => writesMadeBy(op).length > 0) ? [] : ['no change was acknowledged'];
    return findings.verdict('revisions', {
      counts: { operations: revised.length },
      compared: { count: revised.length, unit: 'operation' },
      vacuous,
    });
  }

  private checkOrder(): void {
    const { history, findings } = this;
    const byEnd = this.operations.flatMap(reachedBy).sort((a, b) => a.by.end - b.by.end);
    let ended = 0;
    let newest: Reached | undefined;
    for (const op of this.operations) {
      for (; ended < byEnd.length && byEnd[ended]!.by.end < op.begin; ended++)
        if (newest === undefined || byEnd[ended]!.revision > newest.revision) newest = byEnd[ended];
      if (newest === undefined) continue;
      const { revision, by } = newest;
      const explain = (what: string) => () =>
        phrase`${nameOp(history, op.event)} ${what}. But before it began, ${nameOp(history, by.event)} had shown
          that the store had reached revision ${revision}.`;
      if (op.outcome === 'ok' && REVISED.includes(op.f)) {
        if (revisionOf(op) < revision + (writesMadeBy(op).length > 0 ? 1 : 0))
          findings.add(
            'revision-order',
            [by.event, op.event],
            explain(
              `${writesMadeBy(op).length > 0 ? 'made a change at' : 'reported'} revision ${revisionOf(op)}`,
            ),
          );
      } else if (this.failedWith(op, 'future-revision')) {
        const wanted = op.f === 'compact' ? (op.argument as number) : requestedRevision(op);
        if ((wanted ?? revision) <= revision)
          findings.add(
            'future-revision',
            [by.event, op.event],
            explain(`was rejected with the error that revision ${wanted ?? revision} is in the future`),
          );
      }
    }
  }

  private checkUniqueness(): void {
    const { history, findings, log } = this;
    for (const [pairs, what] of [
      [log.conflicts, 'Two writes have the same revision'],
      [log.repeats, 'One write has two revisions'],
    ] as const)
      for (const [one, other] of pairs)
        findings.add(
          'revision-conflict',
          [one.witness.event, other.witness.event],
          () => phrase`${what}. ${nameOp(history, one.witness.event)} reported ${describeChange(one)}, but
            ${nameOp(history, other.witness.event)} reported ${describeChange(other)}.`,
        );
  }

  private checkResults(): void {
    const { history, findings } = this;
    const states = new KeyStates(this.log, this.operations);
    const { keys } = this.log;
    for (const op of this.revised) {
      const wanted = requestedRevision(op) ?? 0;
      if (wanted > revisionOf(op)) {
        const message = () =>
          phrase`${nameOp(history, op.event)} requested revision ${wanted} and succeeded, although its response shows that the store had only reached revision ${revisionOf(op)}.`;
        findings.add('future-revision', [op.event], message, op.key);
        continue;
      }
      const claim = claimsOf(op, keys).find((one) => !states.allows(one, op));
      if (claim !== undefined) {
        const { events, words } = states.refutation(history, claim);
        const message = () =>
          phrase`${sourceOfClaim(history, op, claim)} implies that ${describeClaim(claim)}. But ${words}`;
        findings.add('wrong-version', [...events, op.event], message, claim.key);
      } else if (op.f === 'scan') this.checkScan(op, states);
    }
  }

  /** Checks a scan's key order, limit and count. */
  private checkScan(op: Operation, states: KeyStates): void {
    const { at, limit = Number.POSITIVE_INFINITY } = op.argument as ScanRequest;
    const { revision: current, count: total, entries } = op.result as ScanResult;
    const revision = at ?? current;
    const keys = new Set([
      ...this.log.keys,
      ...this.log.indeterminate.flatMap(writesMadeBy).map(([key]) => key),
    ]);
    const may = (exists: boolean): number =>
      [...keys].filter((key) => states.allows({ key, revision, exists }, op)).length;
    const [least, most] = [keys.size - may(false), may(true)];
    let wrong: string | undefined;
    if (entries.some(([key], i) => i > 0 && key <= entries[i - 1]![0]))
      wrong = 'returned keys twice or out of order';
    else if (total < least || total > most)
      wrong = `counted ${count(total, 'key')} at revision ${revision}, but the changes up to that revision leave ${least === most ? least : `${least} to ${most}`}`;
    else if (entries.length !== Math.min(limit, total))
      wrong = `returned ${count(entries.length, 'key')} instead of ${Math.min(limit, total)}`;
    if (wrong !== undefined)
      this.findings.add(
        'wrong-version',
        [op.event],
        () => phrase`${nameOp(this.history, op.event)} ${wrong}.`,
      );
  }

  /** In a store with consecutive revisions, each revision without a known change needs a write with an unknown outcome. */
  private checkIncrements(): void {
    const { history, log } = this;
    const isConsecutive = ({ f, outcome, result }: Operation): boolean =>
      f === 'watch' && outcome === 'ok' && (result as WatchResult).consecutive === true;
    const [first] = log.of(null);
    if (first === undefined || !this.operations.some(isConsecutive)) return;
    let begun = 0;
    for (const op of this.revised.toSorted((a, b) => a.end - b.end)) {
      while (begun < log.indeterminate.length && log.indeterminate[begun]!.begin < op.end) begun++;
      const unknown = log.unknownIn(first.revision, revisionOf(op));
      if (unknown <= begun) continue;
      this.findings.add(
        'revision-gap',
        [first.witness.event, op.event],
        () =>
          phrase`${nameOp(history, first.witness.event)} reported revision ${first.revision}, and ${nameOp(history, op.event)} reported revision
          ${revisionOf(op)}. That leaves ${count(unknown, 'revision')} in between without a known write, and
          ${begun === 0 ? 'no write was indeterminate' : `indeterminate writes can account for at most ${begun}`}.`,
      );
      return;
    }
  }

  private checkCompactions(): void {
    const { history, findings } = this;
    const compactions = new Compactions(history, this.operations);
    for (const op of this.operations) {
      // A compaction needs a revision to discard.
      const needed = op.f === 'compact' ? (op.argument as number) - 1 : requestedRevision(op);
      const revision = needed ?? Number.POSITIVE_INFINITY;
      if (this.failedWith(op, 'compacted') && !compactions.mayHaveDiscarded(revision, op)) {
        const what = needed === null ? 'the current revision' : `revision ${needed}`;
        const message = () =>
          phrase`${nameOp(history, op.event)} was rejected with the error that ${what} had been compacted. But no compaction
            of that revision had begun. ${UNRECORDED}`;
        findings.add('wrong-compaction', [op.event], message, op.key);
      }
      if (op.outcome !== 'ok' || needed === null) continue;
      const earlier = compactions.thatDiscarded(needed, op);
      if (earlier !== undefined) {
        const message = () =>
          phrase`${nameOp(history, op.event)} needed revision ${needed} and succeeded. But before it began,
            ${nameOp(history, earlier.event, 'compaction')} had discarded all revisions before ${earlier.argument as number}.`;
        findings.add('wrong-compaction', [earlier.event, op.event], message, op.key);
      }
    }
  }

  private failedWith({ outcome, event }: Operation, error: string): boolean {
    return outcome === 'fail' && this.history.error(event) === error;
  }
}

/**
 * The revision that a successful operation proves to exist. Delivered events are committed, and only existing
 * revisions can be compacted.
 */
function reachedBy(by: Operation): Reached[] {
  if (by.outcome !== 'ok') return [];
  if (REVISED.includes(by.f)) return [{ revision: revisionOf(by), by }];
  if (by.f === 'compact') return [{ revision: by.argument as number, by }];
  const revision = eventsOf(by).reduce((most, [one]) => Math.max(most, one), 0);
  return revision === 0 ? [] : [{ revision, by }];
}

/** The part of an operation that makes a claim, as the start of a sentence. */
function sourceOfClaim(history: History, { f, event }: Operation, { modified, notModified }: Claim): Phrase {
  const name = nameOp(history, event);
  if (notModified !== undefined)
    return phrase`${name} was a conditional write whose condition was false. That`;
  return f === 'batch' && modified !== undefined
    ? phrase`${name} was a conditional write whose condition was true. That`
    : phrase`The result of ${name}`;
}
