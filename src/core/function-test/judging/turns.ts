import type { Checker } from '../../../../checkers/checker.ts';
import type { History } from '../../../../histories/history.ts';
import { SERIALIZED_EVENT, TOOK_TURNS } from './database-events.ts';

/** Advice on how to get a database that runs transactions concurrently. */
const REAL_DATABASE_ADVICE = 'on Linux, the real PostgreSQL runs instead if it is installed';

/**
 * Turns a pass into `unknown` if a simulated database serialized transactions that might have conflicted, since only a real
 * database can show lost updates and write skew between them. Transactions on different tables do not affect the verdict.
 */
export function turns(): Checker {
  return { name: 'transactions', about: 'reports whether transactions could run concurrently', check };
}

function check(history: History) {
  const common = { checker: 'transactions', anomalies: [], counts: {}, vacuous: [] };
  const [conflict] = eventsOf(history, SERIALIZED_EVENT);
  if (conflict !== undefined) return { ...common, valid: 'unknown' as const, reason: reasonFor(conflict) };
  const nodes = eventsOf(history, TOOK_TURNS).map(({ node }) => node);
  const note =
    `the simulated PostgreSQL on ${nodes.join(', ')} ran transactions one after another, ` +
    `so concurrency bugs such as deadlocks could not occur; ${REAL_DATABASE_ADVICE}`;
  return { ...common, valid: true as const, ...(nodes.length > 0 && { notes: [note] }) };
}

interface SerializationEvent {
  readonly node: string;
  readonly table: string;
}

function eventsOf(history: History, f: string): SerializationEvent[] {
  return Array.from({ length: history.length }, (_, i) => i)
    .filter((i) => history.fName(i) === f)
    .map((i) => ({
      node: history.node(i) ?? 'a database',
      table: String((history.value(i) as Partial<SerializationEvent> | null)?.table ?? '*'),
    }));
}

function reasonFor({ node, table }: SerializationEvent): string {
  const subject = table === '*' ? 'data' : table;
  return (
    `a transaction read ${subject} that a concurrent transaction changed, but the simulated PostgreSQL on ${node} ran them one after another, ` +
    `so no lost update or write skew between them could occur; ${REAL_DATABASE_ADVICE}. If the test doesn't need concurrent transactions, set { serialTransactions: true }`
  );
}
