import type { History } from '../../histories/history.ts';
import type { Nanos } from '../../histories/op.ts';
import { formatValue } from '../history/describe.ts';
import { identity } from '../history/identity.ts';
import { MalformedOp, malformed } from '../history/malformed.ts';
import { type LastLog, lastLogs } from '../history/node-logs.ts';
import type { Operation } from '../history/operations.ts';

export type Decision = 'commit' | 'abort';

/** One node's votes and decisions on one transaction, according to its log. */
export interface Part {
  readonly log: LastLog;
  vote: 'yes' | 'no' | undefined;
  /** Whether the node committed before it had voted. */
  hasty: boolean;
  /** The node's distinct decisions, in order. */
  readonly decisions: Decision[];
  /** Times of its yes vote and its first decision, in ns on its own clock, if logged. */
  votedAt: number | undefined;
  decidedAt: number | undefined;
}

/** A transaction, assembled from its request and the nodes' logs. */
export interface Transaction {
  readonly txn: unknown;
  /** The client's request; undefined when only logs have the transaction. */
  request: Operation | undefined;
  /** The nodes that must vote. Empty if there is no request. */
  participants: readonly string[];
  /** Each node's votes and decisions, by node name. */
  readonly parts: Map<string, Part>;
}

/** All transactions, from the clients' requests and the nodes' logs. */
export interface Account {
  readonly transactions: readonly Transaction[];
  readonly logs: ReadonlyMap<string, LastLog>;
}

/** The fields that the checker reads in the value of a request. */
interface Request {
  readonly txn: unknown;
  readonly participants: readonly string[];
}

/** Whether an operation requests an atomic commit. */
export function isRequest({ argument }: Operation): boolean {
  return typeof argument === 'object' && argument !== null && 'txn' in argument && 'participants' in argument;
}

/** Parses the requests and logs. Throws `MalformedOp` if any is invalid. */
export function readAccount(history: History, ops: readonly Operation[], within: Nanos): Account {
  const transactions = new Map<unknown, Transaction>();
  const transactionOf = (txn: unknown): Transaction => {
    const id = identity(txn);
    let transaction = transactions.get(id);
    if (transaction === undefined)
      transactions.set(id, (transaction = { txn, request: undefined, participants: [], parts: new Map() }));
    return transaction;
  };
  for (const op of ops) {
    if (!isRequest(op)) continue;
    const { txn, participants } = op.argument as Request;
    if (!Array.isArray(participants))
      throw malformed(history, op.begin, 'an object whose `participants` are an array of nodes');
    const transaction = transactionOf(txn);
    if (transaction.request !== undefined) throw duplicateRequest(transaction.request, op, txn);
    transaction.request = op;
    transaction.participants = participants;
  }
  const logs = lastLogs(history, ops, within);
  for (const log of logs) readLog(history, log, transactionOf);
  return {
    transactions: [...transactions.values()],
    logs: new Map(logs.map((log) => [log.node, log])),
  };
}

function duplicateRequest(first: Operation, second: Operation, txn: unknown): MalformedOp {
  return new MalformedOp(
    `events ${first.begin} and ${second.begin} (${second.f}): both ask for the transaction ${formatValue(txn)}; ` +
      'each must have a name of its own',
  );
}

function readLog(history: History, log: LastLog, transactionOf: (txn: unknown) => Transaction): void {
  const events = log.read.result;
  if (!Array.isArray(events)) throw malformedLog(history, log);
  for (const event of events as readonly unknown[]) {
    const [kind, txn, at] = Array.isArray(event) ? event : [];
    const { parts } = transactionOf(txn);
    let part = parts.get(log.node);
    if (part === undefined) parts.set(log.node, (part = newPart(log)));
    const time = typeof at === 'number' ? at : undefined;
    if (kind === 'yes' || kind === 'no') noteVote(part, kind, time);
    else if (kind === 'commit' || kind === 'abort') noteDecision(part, kind, time);
    else throw malformedLog(history, log);
  }
}

function newPart(log: LastLog): Part {
  return { log, vote: undefined, hasty: false, decisions: [], votedAt: undefined, decidedAt: undefined };
}

function noteVote(part: Part, vote: 'yes' | 'no', time: number | undefined): void {
  if (vote === 'yes') part.votedAt ??= time;
  // A no vote is final, because a coordinator that has received it aborts.
  part.vote = part.vote === 'no' ? 'no' : vote;
}

function noteDecision(part: Part, decision: Decision, time: number | undefined): void {
  if (decision === 'commit' && part.vote === undefined) part.hasty = true;
  if (part.decisions.length === 0) part.decidedAt = time;
  if (!part.decisions.includes(decision)) part.decisions.push(decision);
}

function malformedLog(history: History, { read }: LastLog): MalformedOp {
  return malformed(
    history,
    read.event,
    'an array of [what, txn, time], what being "yes", "no", "commit" or "abort"',
  );
}
