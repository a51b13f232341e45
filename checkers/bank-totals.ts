import { groupBy, type Operation } from './history/operations.ts';

/** A successful read of all accounts. */
export interface Statement {
  readonly read: Operation;
  readonly balances: readonly (readonly [account: string, balance: unknown])[];
  /** The sum of the balances, or NaN if a balance is not a number. */
  readonly total: number;
}

/**
 * Infers the correct total if the test does not specify it, and returns a statement with that total. In order of
 * preference:
 * 1. The first statement, if it completed before any transfer began.
 * 2. The first statement, if its total never recurs after changing, and differs from the most common total by an
 * amount that no transfer begun by then explains.
 * 3. The first statement with the most common total.
 */
export function rightStatement(
  all: readonly Statement[],
  transfers: readonly Operation[],
): Statement | undefined {
  const statements = all.filter(({ total }) => !Number.isNaN(total));
  const [first] = statements;
  if (first === undefined) return undefined;
  const begun = transfers.filter(({ begin }) => begin < first.read.end);
  if (begun.length === 0) return first;
  const commonest = mostCommon(statements);
  const difference = Math.abs(first.total - commonest.total);
  const firstChange = statements.findIndex(({ total }) => total !== first.total);
  const recurs = statements.slice(firstChange).some(({ total }) => total === first.total);
  return firstChange < 0 || (!recurs && begun.every((transfer) => amountOf(transfer) !== difference))
    ? first
    : commonest;
}

function mostCommon(statements: readonly Statement[]): Statement {
  const groups = [...groupBy(statements, ({ total }) => total).values()];
  return groups.reduce((most, group) => (group.length > most.length ? group : most))[0]!;
}

/** Two transfers that changed an account at the same time, so that one of the changes was overwritten. */
export interface LostTransfer {
  readonly account: string;
  /** The transfer whose change was lost, and the transfer that overwrote it. */
  readonly transfers: readonly [lost: Operation, other: Operation];
}

/** Finds two concurrent transfers that explain why the total changed permanently at `statements[at]`. */
export function lostTransfer(
  statements: readonly Statement[],
  at: number,
  correctTotal: number,
  transfers: readonly Operation[],
): LostTransfer | undefined {
  const { total, read } = statements[at]!;
  const before = statements[at - 1];
  const change = total - (before?.total ?? correctTotal);
  const since = before?.read.begin ?? -1;
  const candidates = transfers.filter(({ begin, end }) => begin < read.end && end > since);
  for (const lost of candidates) {
    const account = accountsOf(lost).find((name) => changeOf(lost, name) === -change);
    if (account === undefined) continue;
    const other = candidates.find(
      (op) => op !== lost && op.begin < lost.end && lost.begin < op.end && accountsOf(op).includes(account),
    );
    if (other !== undefined) return { account, transfers: [lost, other] };
  }
  return undefined;
}

/** A transfer's amount, or undefined if it has none. */
export function amountOf({ argument }: Operation): unknown {
  return transferOf(argument).amount;
}

/** The value of a transfer: `{ from, to, amount }` or `[from, to, amount]`. */
export function transferOf(argument: unknown): { from?: unknown; to?: unknown; amount?: unknown } {
  if (!Array.isArray(argument)) return argument ?? {};
  const [from, to, amount] = argument as readonly unknown[];
  return { from, to, amount };
}

function accountsOf({ argument }: Operation): string[] {
  const { from, to } = transferOf(argument);
  return from === to ? [] : [String(from), String(to)];
}

function changeOf(transfer: Operation, account: string): number {
  const amount = Number(amountOf(transfer));
  return accountsOf(transfer)[0] === account ? -amount : amount;
}

/**
 * Parses a read's result: an object, an array of balances, or an array of `[account, balance]`. Returns
 * undefined for anything else.
 */
export function balancesOf(result: unknown): (readonly [account: string, balance: unknown])[] | undefined {
  if (typeof result !== 'object' || result === null) return undefined;
  if (!Array.isArray(result)) return Object.entries(result);
  if (result.every((balance) => balance === null || typeof balance === 'number'))
    return Object.entries(result);
  const isPair = (row: unknown) => Array.isArray(row) && row.length === 2;
  return result.every(isPair) ? result.map(([account, balance]) => [String(account), balance]) : undefined;
}
