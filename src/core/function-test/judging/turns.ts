import type { Checker } from '../../../../checkers/checker.ts';
import type { History } from '../../../../histories/history.ts';
import { KEPT_APART, TOOK_TURNS } from './database-events.ts';

/** Names the machines on which the database runs transactions at the same time. */
const ELSEWHERE = 'the real one runs in its place on Linux, where it is installed';

/**
 * Makes a pass `unknown` where a simulated database ran transactions one after another that might have conflicted: lost updates and write skew
 * between them show only in a real one. Transactions that waited, but touched different tables, change no verdict.
 */
export function turns(): Checker {
  return { name: 'transactions', about: 'says whether transactions could get in each other’s way', check };
}

function check(history: History) {
  const common = { checker: 'transactions', anomalies: [], counts: {}, vacuous: [] };
  const [apart] = eventsOf(history, KEPT_APART);
  if (apart !== undefined) return { ...common, valid: 'unknown' as const, reason: reasonFor(apart) };
  const nodes = eventsOf(history, TOOK_TURNS).map(({ node }) => node);
  const note =
    `the simulated PostgreSQL on ${nodes.join(', ')} ran transactions one after another, ` +
    `so what comes only of running them at once, as deadlocks, could not show; ${ELSEWHERE}`;
  return { ...common, valid: true as const, ...(nodes.length > 0 && { notes: [note] }) };
}

interface Turn {
  readonly node: string;
  readonly table: string;
}

function eventsOf(history: History, f: string): Turn[] {
  return Array.from({ length: history.length }, (_, i) => i)
    .filter((i) => history.fName(i) === f)
    .map((i) => ({
      node: history.node(i) ?? 'a database',
      table: String((history.value(i) as Partial<Turn> | null)?.table ?? '*'),
    }));
}

function reasonFor({ node, table }: Turn): string {
  const what = table === '*' ? 'data' : table;
  return (
    `a transaction read ${what} that another one changed meanwhile, and the simulated PostgreSQL on ${node} ran them one after another, ` +
    `so no lost update or write skew between them could show; ${ELSEWHERE}. If the test doesn't ask for that, declare it with { serialTransactions: true }`
  );
}
