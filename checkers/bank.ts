import type { History } from '../histories/history.ts';
import {
  amountOf,
  balancesOf,
  type LostTransfer,
  lostTransfer,
  rightStatement,
  type Statement,
} from './bank-totals.ts';
import type { Checker, OnlineChecker, Verdict } from './checker.ts';
import { Findings } from './findings.ts';
import { describeOp, formatValue, keySuffix } from './history/describe.ts';
import { malformed } from './history/malformed.ts';
import { type Operation, operationsByKey } from './history/operations.ts';
import { type Phrase, phrase, type Words } from './history/phrase.ts';
import { requireKnownOptions } from './known-options.ts';
import { PeriodicChecker } from './online.ts';

/** Options of `bank`. */
export interface BankOptions {
  /** The sum of all balances. Default: inferred from the reads. */
  readonly total?: number;
  /** Whether an account may be overdrawn. Default false. */
  readonly negativeBalances?: boolean;
}

const FUNCTIONS = ['transfer', 'read'];

/**
 * Checks transfers between bank accounts (Jepsen's `bank`): a read in one transaction must see every transfer
 * whole or not at all. Operations: `transfer` (value: `{ from, to, amount }` or `[from, to, amount]`) and
 * `read` (completion value: an object with the balance of every account, or an array of balances). The key
 * identifies the bank.
 *
 * *wrong-total*: a read shows more or less money than there is; *negative-balance*: an overdrawn account;
 * *no-balance*: an account whose balance isn't a number.
 */
export function bank(options: BankOptions = {}): Checker {
  requireKnownOptions('bank', options, { total: 0, negativeBalances: 0 });
  return {
    name: 'bank',
    about: 'transfers between accounts: every read shows all the money, and no overdrawn account',
    looksAt: FUNCTIONS,
    check: (history) => checkBanks(history, options),
    // Without the `total` option, later reads may change the inferred total.
    ...(options.total === undefined ? {} : { online: rechecked }),
  };
}

function rechecked(this: Checker): OnlineChecker {
  return new PeriodicChecker(this, 'history');
}

/** Maximum number of changes of the total for which a lost transfer is searched. */
const MAX_EXPLAINED = 100;

function checkBanks(history: History, { total, negativeBalances = false }: BankOptions): Verdict {
  const findings = new Findings(history);
  const counts = { reads: 0, transfers: 0 };
  let explained = 0;
  let compared = 0;
  const unanchored: string[] = [];
  for (const [key, ops] of operationsByKey(history, FUNCTIONS)) {
    const transfers = ops.filter((op) => op.f === 'transfer' && op.outcome !== 'fail');
    const reads = ops.filter((op) => op.f === 'read' && op.outcome === 'ok');
    const statements = reads.map((read) => statementOf(history, read));
    counts.reads += reads.length;
    counts.transfers += transfers.filter((op) => op.outcome === 'ok').length;
    const usual = total === undefined ? rightStatement(statements, transfers) : undefined;
    compared += reads.length - (usual === undefined ? 0 : 1);
    if (usual !== undefined && !isAnchored(reads, transfers))
      unanchored.push(
        `the bank checker inferred the total${keySuffix(key)} from ${reads.length === 1 ? 'its only read' : 'reads with no transfer between them'}, so lost money would go unnoticed; pass the total, as in bank({ total: 100 })`,
      );
    const lastRight = statements.findLastIndex((statement) => statement.total === (total ?? usual?.total));
    let lost: LostTransfer | undefined;
    for (const [at, statement] of statements.entries()) {
      reportBalances(history, findings, statement, negativeBalances);
      const expected = total ?? usual?.total;
      if (expected === undefined || Number.isNaN(statement.total) || statement.total === expected) continue;
      if (at > lastRight && statement.total !== statements[at - 1]?.total)
        lost = explained++ < MAX_EXPLAINED ? lostTransfer(statements, at, expected, transfers) : undefined;
      reportTotal(history, findings, { statement, expected, usual, transfers, lost });
    }
  }
  const vacuous = counts.transfers === 0 ? ['no transfer succeeded'] : [];
  if (counts.reads === 0) vacuous.push('no read succeeded');
  if (counts.transfers > 0) vacuous.push(...unanchored.slice(0, 1));
  return findings.verdict('bank', { compared: { count: compared, unit: 'read' }, counts, vacuous });
}

/** Whether a transfer may have taken effect between two reads. Otherwise a total that is inferred from the reads is always right. */
function isAnchored(reads: readonly Operation[], transfers: readonly Operation[]): boolean {
  if (reads.length < 2) return transfers.length === 0;
  const last = reads.reduce((latest, { end }) => Math.max(latest, end), 0);
  return transfers.length === 0 || transfers.some(({ begin, end }) => begin < last && end > reads[0]!.begin);
}

function statementOf(history: History, read: Operation): Statement {
  const balances = balancesOf(read.result);
  if (balances === undefined)
    throw malformed(history, read.event, 'an object or array with the balance of every account');
  let total = 0;
  for (const [, balance] of balances) total += typeof balance === 'number' ? balance : Number.NaN;
  return { read, balances, total };
}

function reportBalances(
  history: History,
  findings: Findings,
  { read, balances }: Statement,
  negativeBalances: boolean,
): void {
  for (const [account, balance] of balances) {
    const explain = (what: string) => () =>
      phrase`${describeOp(history, read.event)} returned ${what} for account ${formatValue(account)}.`;
    if (typeof balance !== 'number') {
      findings.add('no-balance', [read.event], explain(`${formatValue(balance)}`), read.key);
    } else if (balance < 0 && !negativeBalances) {
      findings.add('negative-balance', [read.event], explain(`a balance of ${balance}`), read.key);
    }
  }
}

interface WrongTotal {
  readonly statement: Statement;
  readonly expected: number;
  /** The read from which the correct total was inferred, unless it was given. */
  readonly usual: Statement | undefined;
  readonly transfers: readonly Operation[];
  /** The lost update that explains a permanently wrong total, if one was found. */
  readonly lost: LostTransfer | undefined;
}

function reportTotal(history: History, findings: Findings, wrong: WrongTotal): void {
  const { statement, expected, usual, lost } = wrong;
  const { read, total } = statement;
  const explain = () => {
    const off = total - expected;
    const source = usual === undefined ? '' : phrase`, as in ${describeOp(history, usual.read.event)}`;
    return phrase`${describeOp(history, read.event)} returned a total of ${total}, which is ${Math.abs(off)} too
      ${off > 0 ? 'high' : 'low'}. The total should be ${expected}${source}.${lost === undefined ? partialTransferHint(history, wrong, Math.abs(off)) : overwritten(history, lost)}`;
  };
  const proof = [...(usual === undefined ? [] : [usual.read]), ...(lost?.transfers ?? []), read];
  const events = proof.map(({ event }) => event);
  findings.add('wrong-total', events, explain, read.key, () => ({
    witnesses: usual === undefined ? [] : [usual.read.event],
  }));
}

function overwritten(history: History, { account, transfers }: LostTransfer): Phrase {
  const [lost, other] = transfers.map(({ event }) => describeOp(history, event));
  return phrase` The error persists, which points to a lost update: ${lost} and ${other} changed account ${formatValue(account)}
    concurrently, and one overwrote the other.`;
}

/**
 * Names the transfer that the read may have seen partially, if exactly one concurrent transfer has the right
 * amount.
 */
function partialTransferHint(history: History, { statement, transfers }: WrongTotal, off: number): Words {
  const { read } = statement;
  const fitting = transfers.filter(
    (transfer) => transfer.begin < read.end && transfer.end > read.begin && amountOf(transfer) === off,
  );
  if (fitting.length !== 1) return '';
  return phrase` The difference equals the amount of ${describeOp(history, fitting[0]!.event)}, which was concurrent, so the read
    probably saw only one side of that transfer.`;
}
