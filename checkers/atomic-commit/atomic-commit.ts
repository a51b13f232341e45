import type { History } from '../../histories/history.ts';
import type { Key } from '../../histories/op.ts';
import type { Checker, Verdict } from '../checker.ts';
import { type Deadline, earlyReadBlindSpots, isPropertyRequired, ZERO_DEADLINE } from '../deadline.ts';
import { Findings } from '../findings.ts';
import type { AnomalyName } from '../glossary/anomalies.ts';
import { count, formatTime, formatValue, nameOp } from '../history/describe.ts';
import { nodeOfOperation } from '../history/final-reads.ts';
import { identity } from '../history/identity.ts';
import { entriesAbout, type LastLog } from '../history/node-logs.ts';
import { byKey, type Operation, operationsOf } from '../history/operations.ts';
import { phrase, type Words } from '../history/phrase.ts';
import { requireDeadline, requireKnownOptions } from '../known-options.ts';
import { type Quantiles, quantiles } from '../structures/quantiles.ts';
import {
  type Account,
  type Decision,
  isRequest,
  type Part,
  readAccount,
  type Transaction,
} from './transactions.ts';

/** Options of `atomicCommit`. */
export interface AtomicCommitOptions {
  /**
   * Deadline by which a node that voted yes must know the decision. With `tolerates: 0` it applies only if no
   * node crashed permanently; otherwise the protocol must be non-blocking (Skeen 1981). Default: no deadline.
   */
  readonly termination?: Deadline;
}

/**
 * Atomic commitment (Bernstein, Hadzilacos and Goodman, Concurrency control and recovery in database systems,
 * 1987, section 7.3). Operations:
 * - A request is any operation whose value has `txn` (a unique name) and `participants` (the nodes that must
 *   vote), such as `{ f: 'transfer', value: { txn: 7, participants: ['n1', 'n2'], amount: 5 } }`. `ok` means
 *   committed, and `fail` aborted.
 * - `log` returns a node's votes and decisions in order, as `["yes", txn, time]`, and likewise `"no"`,
 *   `"commit"` and `"abort"`. The time, in ns on the node's clock, is optional. Each node's last log counts.
 *
 * *agreement*: one node committed and another aborted; the response to the client counts as a decision.
 * *reversed*: a node changed its decision. *commit-without-yes*: a transaction committed although a participant
 * had not voted yes. *validity*: a node committed a transaction that no client requested. *in-doubt* (only with
 * `termination`): a node voted yes and never learned the decision, although all faults had healed.
 *
 * `details.blockingTime` gives the time between a node's yes vote and its decision. `needlessAborts` counts
 * transactions that aborted although every participant had voted yes, as after a timeout.
 */
export function atomicCommit(options: AtomicCommitOptions = {}): Checker {
  requireKnownOptions('atomicCommit', options, { termination: 0 });
  requireDeadline('atomicCommit', options.termination);
  return {
    name: 'atomic-commit',
    about: 'atomic commitment: all or none commit, and only what every participant voted for',
    check: (history) => checkAtomicCommit(history, options.termination),
  };
}

/** Context for reporting the anomalies of one key. */
interface Subject {
  readonly history: History;
  readonly findings: Findings;
  readonly key: Key | undefined;
}

function checkAtomicCommit(history: History, termination: Deadline | undefined): Verdict {
  const demanded = termination !== undefined && isPropertyRequired(history, termination.tolerates);
  const deadline = termination ?? ZERO_DEADLINE;
  let early = 0;
  const findings = new Findings(history);
  const counts = { transactions: 0, committed: 0, aborted: 0, logs: 0, inDoubt: 0, needlessAborts: 0 };
  const blocked: number[] = [];
  const operations = operationsOf(history).filter((op) => op.f === 'log' || isRequest(op));
  for (const [key, ops] of byKey(operations)) {
    const subject = { history, findings, key };
    const account = readAccount(history, ops, deadline.within);
    const hasRequests = ops.some(isRequest);
    counts.logs += account.logs.size;
    for (const log of account.logs.values()) if (log.early) early++;
    for (const transaction of account.transactions) {
      const commit = deciderOf(transaction, 'commit');
      const abort = deciderOf(transaction, 'abort');
      counts.transactions++;
      if (commit !== undefined) counts.committed++;
      else if (abort !== undefined) counts.aborted++;
      if (commit === undefined && abort !== undefined && allVotedYes(transaction)) counts.needlessAborts++;
      reportDisagreement(subject, transaction);
      reportReversals(subject, transaction);
      if (commit !== undefined) reportMissingVotes(subject, transaction, commit, account);
      if (commit !== undefined && hasRequests) reportUnrequested(subject, transaction, commit);
      for (const part of transaction.parts.values()) {
        if (isInDoubt(part)) counts.inDoubt++;
        if (isInDoubt(part) && demanded) reportInDoubt(subject, transaction, part);
        const { votedAt, decidedAt } = part;
        if (votedAt !== undefined && decidedAt !== undefined) blocked.push(Math.max(0, decidedAt - votedAt));
      }
    }
  }
  const blockingTime = quantiles(blocked);
  const verdict = findings.verdict('atomic-commit', {
    compared: { count: counts.transactions, unit: 'transaction' },
    counts,
    vacuous: [...whyVacuous(counts), ...earlyReadBlindSpots(early, deadline, 'final log')],
    details: { blockingTime },
  });
  return { ...verdict, notes: blockingTime === null ? [] : [blockingNote(blockingTime, counts.inDoubt)] };
}

/** Describes how long nodes were blocked between their vote and the decision. */
function blockingNote({ median, p99, max }: Quantiles, inDoubt: number): string {
  const still = inDoubt === 0 ? '' : `; ${count(inDoubt, 'vote')} got no decision at all`;
  const [mid, most, longest] = [median, p99, max].map(formatTime);
  return `blocked between yes and decision for ${mid} (median), ${most} (99 %), ${longest} at most${still}`;
}

function whyVacuous({ transactions, committed, aborted, logs }: Readonly<Record<string, number>>): string[] {
  if (transactions === 0) return ['no transaction was requested'];
  if (logs === 0) return ['no log operation succeeded, so no node reported what it had decided'];
  const out: string[] = [];
  if (committed === 0) out.push('no transaction committed');
  if (aborted === 0) out.push('no transaction aborted');
  return out;
}

/** Evidence of a decision: a node's log, or the response to the client. */
interface Decider {
  readonly who: string;
  /** The node's log or the client's request. */
  readonly op: Operation;
}

function* decidersOf({ request, parts }: Transaction, decision: Decision): Generator<Decider> {
  const answer = request?.outcome === 'ok' ? 'commit' : request?.outcome === 'fail' ? 'abort' : undefined;
  if (request !== undefined && answer === decision) yield { who: 'the client', op: request };
  for (const [node, part] of parts)
    if (part.decisions.includes(decision)) yield { who: node, op: part.log.read };
}

/** Returns the earliest evidence of `decision`, if any. */
function deciderOf(transaction: Transaction, decision: Decision): Decider | undefined {
  let first: Decider | undefined;
  for (const decider of decidersOf(transaction, decision))
    if (first === undefined || decider.op.end < first.op.end) first = decider;
  return first;
}

function allVotedYes({ participants, parts }: Transaction): boolean {
  return participants.length > 0 && participants.every((node) => parts.get(node)?.vote === 'yes');
}

/** Reports an anomaly of one transaction, with the log entries that concern it. */
function report(
  { findings, key }: Subject,
  kind: AnomalyName,
  txn: unknown,
  proof: readonly Operation[],
  words: () => Words,
): void {
  const events = proof.map((op) => op.event);
  findings.add(kind, events, words, key, () => ({
    entries: entriesAbout(proof, ([, about]) => identity(about) === identity(txn)),
  }));
}

function reportDisagreement(subject: Subject, transaction: Transaction): void {
  for (const a of decidersOf(transaction, 'commit')) {
    for (const b of decidersOf(transaction, 'abort')) {
      if (a.op === b.op) continue;
      const explain = () =>
        phrase`Transaction ${formatValue(transaction.txn)} committed ${forWhom(a)} but aborted ${forWhom(b)}.
        ${sourceText(subject.history, a.op, transaction.txn)} ${sourceText(subject.history, b.op, transaction.txn)}`;
      report(subject, 'agreement', transaction.txn, [a.op, b.op], explain);
      return;
    }
  }
}

function reportUnrequested(subject: Subject, { txn, request }: Transaction, commit: Decider): void {
  if (request !== undefined) return;
  const explain = () =>
    phrase`Transaction ${formatValue(txn)} committed ${forWhom(commit)}, but no client had requested it.
        ${sourceText(subject.history, commit.op, txn)}`;
  report(subject, 'validity', txn, [commit.op], explain);
}

function forWhom({ who }: Decider): string {
  return who === 'the client' ? 'according to the client' : `on ${who}`;
}

function reportReversals(subject: Subject, { txn, parts }: Transaction): void {
  for (const [node, { decisions, log }] of parts) {
    const [first, second] = decisions;
    if (first === undefined || second === undefined) continue;
    const explain = () =>
      phrase`${node} first decided to ${first} transaction ${formatValue(txn)}, and later to ${second} it.
        ${sourceText(subject.history, log.read, txn)}`;
    report(subject, 'reversed', txn, [log.read], explain);
  }
}

/** Reports each participant that definitely had not voted yes when the transaction committed. */
function reportMissingVotes(
  subject: Subject,
  { txn, participants, parts }: Transaction,
  commit: Decider,
  account: Account,
): void {
  for (const node of new Set([...participants, ...parts.keys()])) {
    const part = parts.get(node);
    const log = account.logs.get(node);
    if (log === undefined) continue;
    const why = whyNoYes(part, log, commit, participants.includes(node));
    if (why === undefined) continue;
    const alone = part?.decisions.includes('commit') === true;
    const decider = alone ? { who: node, op: log.read } : commit;
    const explain = () => {
      const shown = alone ? '' : phrase` ${sourceText(subject.history, decider.op, txn)}`;
      return phrase`Transaction ${formatValue(txn)} committed ${forWhom(decider)}, although ${node} ${why}.
        ${sourceText(subject.history, log.read, txn)}${shown}`;
    };
    report(subject, 'commit-without-yes', txn, [decider.op, log.read], explain);
  }
}

function whyNoYes(
  part: Part | undefined,
  log: LastLog,
  commit: Decider,
  participates: boolean,
): string | undefined {
  if (part?.vote === 'no') return 'had voted no';
  if (!participates) return undefined;
  if (part?.hasty) return 'had not first voted yes';
  // A missing vote proves something only in a log that was read after the commit.
  if (part?.vote === undefined && log.read.begin > commit.op.end) return 'never voted on it';
  return undefined;
}

function isInDoubt({ log, vote, decisions }: Part): boolean {
  return log.final && vote === 'yes' && decisions.length === 0;
}

function reportInDoubt(subject: Subject, { txn }: Transaction, { log }: Part): void {
  const explain = () =>
    phrase`${log.node} voted yes on transaction ${formatValue(txn)} and never learned the decision, although all
      faults had ended.
        ${sourceText(subject.history, log.read, txn)}`;
  report(subject, 'in-doubt', txn, [log.read], explain);
}

/** A sentence about the outcome of a transaction's request, or about its entries in a node's log. */
function sourceText(history: History, op: Operation, txn: unknown): Words {
  if (op.f !== 'log') return phrase`The client's request was ${nameOp(history, op.event)}.`;
  const events = op.result as readonly (readonly [what: string, txn: unknown])[];
  const own = events
    .filter((event) => identity(event[1]) === identity(txn))
    .map(([what]) => (what === 'yes' || what === 'no' ? `vote ${what}` : what));
  const said =
    own.length === 0
      ? 'no entry for the transaction'
      : `${own.length === 1 ? 'only this entry' : 'these entries'} for the transaction: ${own.join(', ')}`;
  return `At ${formatTime(op.endTime)}, ${nodeOfOperation(op)}'s log had ${said}.`;
}
