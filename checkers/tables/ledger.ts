import type { History } from '../../histories/history.ts';
import type { Checker, Verdict } from '../checker.ts';
import { Findings } from '../findings.ts';
import { formatValue, nameOp } from '../history/describe.ts';
import { identity } from '../history/identity.ts';
import { malformed } from '../history/malformed.ts';
import { groupBy, type Operation, operationsOf } from '../history/operations.ts';
import { phrase } from '../history/phrase.ts';
import { requireNoOptions } from '../known-options.ts';

const FUNCTIONS = ['transfer'];

/**
 * Checks that withdrawals never overdraw an account (Jepsen's `ledger` for Stolon). Operation: `transfer`
 * (value: `[account, amount]`, with a negative amount for a withdrawal).
 *
 * *negative-balance*: an account's withdrawals exceed its deposits, even if every indeterminate deposit took
 * effect.
 */
export function ledger(options?: never): Checker {
  requireNoOptions('ledger', options);
  return {
    name: 'ledger',
    about: 'no more is taken out of an account than was put in',
    looksAt: FUNCTIONS,
    covers: ['*'],
    check: checkLedger,
  };
}

/** Parses a transfer's `[account, amount]`. Returns undefined for any other value. */
export function entryOf(value: unknown): readonly [account: unknown, amount: number] | undefined {
  const isEntry = Array.isArray(value) && value.length === 2 && typeof value[1] === 'number';
  return isEntry ? (value as unknown as readonly [unknown, number]) : undefined;
}

function checkLedger(history: History): Verdict {
  const findings = new Findings(history);
  const transfers = operationsOf(history)
    .filter(({ f, outcome }) => f === 'transfer' && outcome !== 'fail')
    .map((op) => {
      const entry = entryOf(op.argument);
      if (entry === undefined) throw malformed(history, op.begin, '[account, amount]');
      return { op, account: entry[0], amount: entry[1] };
    });
  for (const own of groupBy(transfers, ({ account }) => identity(account)).values()) {
    const counted = own.filter(({ op, amount }) => amount > 0 || op.outcome === 'ok');
    const balance = counted.reduce((sum, { amount }) => sum + amount, 0);
    if (balance >= 0) continue;
    const withdrawals = counted.filter(({ amount }) => amount < 0).map(({ op }) => op);
    const explain = () =>
      phrase`Account ${formatValue(own[0]!.account)} has a balance of at most ${balance}, even if every indeterminate deposit took effect. In any serial
        order, one of its withdrawals would have been rejected. The last successful withdrawal was ${nameOp(history, last(withdrawals).event)}.`;
    findings.add(
      'negative-balance',
      withdrawals.map(({ event }) => event),
      explain,
    );
  }
  const done = transfers.filter(({ op }) => op.outcome === 'ok');
  const counts = { transfers: done.length };
  const vacuous = done.some(({ amount }) => amount < 0) ? [] : ['no withdrawal succeeded'];
  return findings.verdict('ledger', { compared: { count: done.length, unit: 'transfer' }, counts, vacuous });
}

function last(ops: readonly Operation[]): Operation {
  return ops.reduce((latest, op) => (op.end > latest.end ? op : latest));
}
