import type { Schema } from './schema.ts';
import { nameAt, unquoted, VALUE } from './words.ts';

/** A wildcard for all tables. */
export const ANY = '*';

/** The tables that a statement touches. */
export interface Access {
  /** The tables that the statement reads without a lock, so that other transactions may change the rows before its transaction ends. */
  readonly reads: ReadonlySet<string>;
  readonly writes: ReadonlySet<string>;
}

/** Statements that control sessions and transactions. */
const CONTROL_STATEMENT =
  /^(begin|start|commit|end|rollback|abort|savepoint|release|set|reset|show|discard|listen|unlisten|notify|deallocate)$/;

/** Infers from its text the tables that a statement touches. Returns undefined for a control statement. */
export function accessOf(words: readonly string[], schema: Schema): Access | undefined {
  if (CONTROL_STATEMENT.test(words[0]!)) return undefined;
  const writes = new Set(words.flatMap((_, i) => (isBeforeTarget(words, i) ? namesAt(words, i + 1) : [])));
  if (words[0] === 'copy' && words.includes('from')) for (const table of namesAt(words, 1)) writes.add(table);
  const isDeletion = words.includes('delete');
  const isOpaque = words.some((word) => schema.hides(unquoted(word)));
  if (isOpaque || /^(do|call|execute)$/.test(words[0]!))
    return { reads: new Set([ANY]), writes: new Set([ANY]) };
  if ([...writes].some((table) => schema.spreads(table, isDeletion))) writes.add(ANY);
  const skipIndex = words.indexOf('locked') - 1;
  // A SKIP LOCKED query, as job queues use, conflicts with nothing.
  const queueSource = words[skipIndex] === 'skip' ? words.lastIndexOf('from', skipIndex) : -1;
  const reads = words.flatMap((_, i) =>
    isBeforeSource(words, i) && i !== queueSource ? namesAt(words, i + 1) : [],
  );
  return { reads: new Set(locksItsRow(words, reads, schema) ? [] : reads), writes };
}

/** Whether the word at `at` precedes the name of a table that the statement changes. */
function isBeforeTarget(words: readonly string[], at: number): boolean {
  const before = words[at - 1] ?? '';
  switch (words[at]) {
    case 'into':
    case 'truncate':
      return true;
    case 'table':
      return before !== '';
    case 'update':
      return !/^(for|key|do|on)$/.test(before);
    default:
      return words[at] === 'from' && before === 'delete';
  }
}

/** Whether the word at `at` precedes the names of tables that the statement reads. */
function isBeforeSource(words: readonly string[], at: number): boolean {
  const word = words[at]!;
  return /^(from|join|using)$/.test(word) ? words[at - 1] !== 'delete' : word === 'table' && at === 0;
}

/** Parses the list of table names that starts at `begin`. Each name may have an alias. */
function namesAt(words: readonly string[], begin: number): string[] {
  let at = begin;
  while (/^(only|table|if|not|exists)$/.test(words[at] ?? '')) at++;
  const found = nameAt(words, at);
  if (found === undefined) return [];
  const next = words.slice(found.end, found.end + 3).findIndex((word) => /^[(),]$/.test(word));
  const isList = words[found.end + next] === ',';
  return [found.name, ...(next >= 0 && isList ? namesAt(words, found.end + next + 1) : [])];
}

/**
 * Recognizes `SELECT ... WHERE id = $1 FOR UPDATE` on a unique column, which protects that row until the transaction
 * ends. Other locks do not prevent phantoms: rows that are added or changed to match the query.
 */
function locksItsRow(words: readonly string[], reads: readonly string[], schema: Schema): boolean {
  const lock = words.findIndex((word, i) => word === 'for' && /^(update|no)$/.test(words[i + 1] ?? ''));
  const where = words.indexOf('where');
  if (lock < 0 || where < 0 || reads.length !== 1) return false;
  const condition = words.slice(where + 1, lock).filter((word) => word !== '(' && word !== ')');
  const column = nameAt(condition, 0);
  if (column === undefined || !schema.isKey(reads[0]!, column.name)) return false;
  const [equals, value, next = 'for'] = condition.slice(column.end);
  return equals === '=' && value === VALUE && /^(for|limit|order|:)$/.test(next);
}
