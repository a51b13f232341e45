import { type Access, ANYTHING, type Call } from '../call.ts';
import { describe } from './text.ts';
import type { Dialect } from './tokens.ts';

/** The accesses of one statement, and its effect on the transaction. */
export interface Statement extends Access {
  /** `recover` is a rollback to a savepoint. */
  readonly control?: 'begin' | 'commit' | 'rollback' | 'recover' | undefined;
  /** Set if the statement only configures or tests the connection. */
  readonly isSetup?: boolean | undefined;
}

/** The statements that a client sends as one string. */
export interface Query<S extends Statement = Statement> extends Pick<Call, 'text' | 'pattern'> {
  readonly statements: readonly S[];
}

export const NO_ACCESS: Statement = { reads: [], writes: [], locks: [] };
export const SETUP: Statement = { ...NO_ACCESS, isSetup: true };
export const UNKNOWN: Statement = { reads: [ANYTHING], writes: [ANYTHING], locks: [] };

/** The name of all locks that an application takes by a key. Keys are often parameters or computed, so they are not distinguished. */
export const ADVISORY_LOCK = 'advisory lock';

/** Matches the text of a query that pools send to test a connection. */
const PING = /^(select|do) 1( as \w+)?$/i;

/** A longer query is not classified, and may touch anything. */
const MAX_CLASSIFIED = 2 ** 20;

/** The cache is cleared when its queries have this many characters. */
const MAX_CACHED = 2 ** 22;

/** Returns a function that describes and classifies SQL, with a cache by text. */
export function queryReader<S extends Statement>(
  dialect: Dialect,
  classify: (sql: string) => readonly S[],
): (sql: string) => Query<S | Statement> {
  const cache = new Map<string, Query>();
  let size = 0;
  return (sql) => {
    const cached = cache.get(sql);
    if (cached !== undefined) return cached;
    const { text, pattern } = describe(sql, dialect);
    if (sql.length > MAX_CLASSIFIED) return { text, pattern, statements: [UNKNOWN] };
    const query = { text, pattern, statements: text === '' || PING.test(text) ? [] : classify(sql) };
    if (size > MAX_CACHED) {
      cache.clear();
      size = 0;
    }
    size += sql.length;
    cache.set(sql, query);
    return query;
  };
}

/** The statements that end a transaction. `AND CHAIN` begins the next transaction. */
export function ending(control: 'commit' | 'rollback', isChained: boolean): Statement[] {
  return [{ ...NO_ACCESS, control }, ...(isChained ? [{ ...NO_ACCESS, control: 'begin' as const }] : [])];
}
