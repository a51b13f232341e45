import { jsonOf } from '../../../histories/plain-value.ts';
import { balancesOf, type Statement, transferOf } from '../../bank-totals.ts';
import { MalformedOp } from '../../history/malformed.ts';
import type { Model, ModelOperation } from '../model.ts';
import { unknownFunction } from './unknown-function.ts';

type Balances = Readonly<Record<string, number>>;

/** Net transfers per account, and the opening balances once they are known. */
interface Accounts {
  readonly netTransfers: Balances;
  readonly opening: Balances | undefined;
}

/**
 * Bank accounts: `transfer` takes `{ from, to, amount }`, and `read` returns every balance. The opening
 * balances are `initial`, or are inferred from the first read.
 */
export function bankModel(initial: unknown = null): Model<Accounts> {
  const initialBalances = typeof initial === 'object' && initial !== null ? (initial as Balances) : undefined;
  return {
    name: 'bank',
    init: () => ({ netTransfers: {}, opening: initialBalances }),
    step(state, { f, argument, result, outcome }) {
      const { netTransfers, opening } = state;
      if (f === 'transfer') {
        const { from, to, amount } = transferOf(argument);
        if (typeof amount !== 'number')
          throw new MalformedOp(
            `the value of a transfer must be { from, to, amount }, not ${jsonOf(argument)}`,
          );
        return {
          opening,
          netTransfers: credit(credit(netTransfers, String(from), -amount), String(to), amount),
        };
      }
      if (f !== 'read') throw unknownFunction('bank', f, ['transfer', 'read']);
      if (outcome === 'info') return state;
      const balances = balancesOf(result ?? {});
      if (balances === undefined)
        throw new MalformedOp(
          `the answer of a read must be an object or array with the balance of every account, not ${jsonOf(result)}`,
        );
      const impliedOpening = openingOf(balances, netTransfers);
      if (opening === undefined) return { netTransfers, opening: Object.fromEntries(impliedOpening) };
      return impliedOpening.every(([account, balance]) => balance === (opening[account] ?? 0))
        ? state
        : undefined;
    },
    equal: (a, b) => canonical(a) === canonical(b),
    hash: canonical,
    // Without opening balances, the first read changes the state.
    ...(initialBalances && {
      additive: true,
      towards,
      effect: ({ f }) => (f === 'read' ? 'none' : undefined),
    }),
    describe: ({ netTransfers, opening = {} }) =>
      JSON.stringify(
        Object.entries(netTransfers).reduce((sum, [name, net]) => credit(sum, name, net), opening),
      ),
  };
}

/** The opening balances that a read implies. */
function openingOf(balances: Statement['balances'], netTransfers: Balances): (readonly [string, number])[] {
  return balances.map(([account, balance]) => [account, Number(balance) - (netTransfers[account] ?? 0)]);
}

/** Selects the transfers that move the first wrong balance towards the balance that was read. */
function towards({ netTransfers, opening = {} }: Accounts, { result }: ModelOperation) {
  const [account, implied] = openingOf(balancesOf(result)!, netTransfers).find(
    ([name, balance]) => balance !== (opening[name] ?? 0),
  )!;
  const gap = implied - (opening[account] ?? 0);
  return ({ argument }: ModelOperation): boolean => {
    const { from, to, amount } = transferOf(argument);
    return String(gap * Number(amount) > 0 ? to : from) === account;
  };
}

function credit(balances: Balances, account: string, by: number): Balances {
  return { ...balances, [account]: (balances[account] ?? 0) + by };
}

function canonical({ netTransfers, opening }: Accounts): string {
  return JSON.stringify([sorted(netTransfers), opening === undefined ? null : sorted(opening)]);
}

/** Returns the balances sorted by account and without zeros, so that equal states serialize equally. */
function sorted(balances: Balances): (readonly [string, number])[] {
  return Object.entries(balances)
    .filter(([, amount]) => amount !== 0)
    .sort(([a], [b]) => (a < b ? -1 : 1));
}
