import { jsonOf } from '../../../histories/plain-value.ts';
import { balancesOf, transferOf } from '../../bank-totals.ts';
import { MalformedOp } from '../../history/malformed.ts';
import type { Model } from '../model.ts';
import { unknownFunction } from './unknown-function.ts';

type Balances = Readonly<Record<string, number>>;

/** Net transfers per account, and the opening balances once they are known. */
interface Accounts {
  readonly moved: Balances;
  readonly first: Balances | undefined;
}

/**
 * Bank accounts: `transfer` takes `{ from, to, amount }`, and `read` returns every balance. The opening
 * balances are `initial`, or are inferred from the first read.
 */
export function bankModel(initial: unknown = null): Model<Accounts> {
  const given = typeof initial === 'object' && initial !== null ? (initial as Balances) : undefined;
  return {
    name: 'bank',
    init: () => ({ moved: {}, first: given }),
    step(state, { f, argument, result, outcome }) {
      const { moved, first } = state;
      if (f === 'transfer') {
        const { from, to, amount } = transferOf(argument);
        if (typeof amount !== 'number')
          throw new MalformedOp(
            `the value of a transfer must be { from, to, amount }, not ${jsonOf(argument)}`,
          );
        return { first, moved: credit(credit(moved, String(from), -amount), String(to), amount) };
      }
      if (f !== 'read') throw unknownFunction('bank', f, ['transfer', 'read']);
      if (outcome === 'info') return state;
      const balances = balancesOf(result ?? {});
      if (balances === undefined)
        throw new MalformedOp(
          `the answer of a read must be an object or array with the balance of every account, not ${jsonOf(result)}`,
        );
      const before = balances.map(
        ([account, balance]) => [account, Number(balance) - (moved[account] ?? 0)] as const,
      );
      if (first === undefined) return { moved, first: Object.fromEntries(before) };
      return before.every(([account, balance]) => balance === (first[account] ?? 0)) ? state : undefined;
    },
    equal: (a, b) => canonical(a) === canonical(b),
    hash: canonical,
    describe: ({ moved, first = {} }) =>
      JSON.stringify(
        Object.fromEntries(Object.entries(first).map(([name, held]) => [name, held + (moved[name] ?? 0)])),
      ),
  };
}

function credit(balances: Balances, account: string, by: number): Balances {
  return { ...balances, [account]: (balances[account] ?? 0) + by };
}

function canonical({ moved, first }: Accounts): string {
  return JSON.stringify([sorted(moved), first === undefined ? null : sorted(first)]);
}

/** Balances by account, without zeros, so that equal states have equal text. */
function sorted(balances: Balances): (readonly [string, number])[] {
  return Object.entries(balances)
    .filter(([, amount]) => amount !== 0)
    .sort(([a], [b]) => (a < b ? -1 : 1));
}
