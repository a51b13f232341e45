import type { FuncCall, Node, RangeVar, SelectStmt, TransactionStmt, WithClause } from 'libpg-query';
import { ANYTHING } from '../call.ts';
import {
  ADVISORY_LOCK,
  ending,
  NO_ACCESS,
  queryReader,
  SETUP,
  type Statement,
  UNKNOWN,
} from '../sql/query.ts';
import { isHarmless } from './functions.ts';

/** The name that `NOTIFY` writes. */
const NOTIFICATIONS = 'notifications';

const WITH_TABLES = /^(Select|Insert|Update|Delete|Merge|Copy|Truncate|Lock|DeclareCursor|Explain)Stmt$/;
const WITHOUT_TABLES =
  /^(Listen|Unlisten|VariableShow|Fetch|ClosePortal|ConstraintsSet|Vacuum|CheckPoint)Stmt$/;

let parser: typeof import('libpg-query') | undefined;

/** Loads PostgreSQL's own parser. */
export async function loadParser(): Promise<void> {
  const library = await import('libpg-query');
  await library.loadModule();
  parser = library;
}

/** Describes and classifies SQL. Requires `loadParser`. */
export const queryOf = queryReader('postgres', (sql): Statement[] => {
  const { parseSync } = parser!;
  try {
    return (parseSync(sql).stmts ?? []).flatMap(({ stmt }) => statementsOf(stmt!));
  } catch {
    // A compatible server may accept other syntax.
    return [UNKNOWN];
  }
});

function statementsOf(node: Node): Statement[] {
  const [type = ''] = Object.keys(node);
  if ('TransactionStmt' in node) return controlOf(node.TransactionStmt);
  if ('NotifyStmt' in node) return [{ ...NO_ACCESS, writes: [NOTIFICATIONS] }];
  if ('VariableSetStmt' in node) {
    const { is_local: isLocal, name } = node.VariableSetStmt;
    return [isLocal || name === 'TRANSACTION' ? NO_ACCESS : SETUP];
  }
  if (/^(Prepare|Deallocate|Discard)Stmt$/.test(type)) return [SETUP];
  if (WITHOUT_TABLES.test(type)) return [NO_ACCESS];
  if (!WITH_TABLES.test(type)) return [UNKNOWN];
  const found: Found = { reads: new Set(), writes: new Set(), locks: new Set() };
  visit(node, { queries: [], isLocking: type === 'LockStmt' }, found);
  return [{ reads: [...found.reads], writes: [...found.writes], locks: [...found.locks] }];
}

function controlOf({ kind, chain = false }: TransactionStmt): Statement[] {
  switch (kind) {
    case 'TRANS_STMT_BEGIN':
    case 'TRANS_STMT_START':
      return [{ ...NO_ACCESS, control: 'begin' }];
    case 'TRANS_STMT_COMMIT':
    case 'TRANS_STMT_PREPARE':
      return ending('commit', chain);
    case 'TRANS_STMT_ROLLBACK':
      return ending('rollback', chain);
    case 'TRANS_STMT_ROLLBACK_TO':
      return [{ ...NO_ACCESS, control: 'recover' }];
    case 'TRANS_STMT_COMMIT_PREPARED':
      return [UNKNOWN];
    default:
      return [NO_ACCESS];
  }
}

type Found = Readonly<Record<'reads' | 'writes' | 'locks', Set<string>>>;

interface Scope {
  /** The names of the common table expressions, which hide tables. */
  readonly queries: readonly string[];
  /** Set in a query with `FOR UPDATE` or `FOR SHARE`. */
  readonly isLocking: boolean;
}

function visit(value: unknown, outer: Scope, found: Found): void {
  if (typeof value !== 'object' || value === null) return;
  const { withClause, lockingClause, intoClause, ...rest } = value as SelectStmt;
  const inner = withClause === undefined ? outer : visitWith(withClause, outer, found);
  const scope = lockingClause === undefined ? inner : { ...inner, isLocking: true };
  if (intoClause !== undefined) found.writes.add(intoClause.rel!.relname!);
  const node = value as Node;
  if ('RangeVar' in node) addTable(node.RangeVar, scope, found);
  else if ('FuncCall' in node) addFunction(node.FuncCall, found);
  else addTarget(node, found);
  for (const child of Object.values(rest)) visit(child, scope, found);
}

function visitWith({ ctes = [], recursive }: WithClause, scope: Scope, found: Found): Scope {
  const names = ctes.map((node) => ('CommonTableExpr' in node ? node.CommonTableExpr.ctename! : ''));
  const seeing = (count: number): Scope => ({
    ...scope,
    queries: [...scope.queries, ...names.slice(0, count)],
  });
  for (const [i, node] of ctes.entries()) visit(node, seeing(recursive ? names.length : i), found);
  return seeing(names.length);
}

function addTable({ relname = '', schemaname }: RangeVar, scope: Scope, { reads, locks }: Found): void {
  if (schemaname === undefined && scope.queries.includes(relname)) return;
  reads.add(relname);
  if (scope.isLocking) locks.add(relname);
}

/** Adds the table that a statement changes. The parser does not wrap it in a `RangeVar` node. */
function addTarget(node: Node, { reads, writes }: Found): void {
  const add = (table: RangeVar | undefined, ...sets: readonly Set<string>[]): void => {
    if (table?.relname !== undefined) for (const set of sets) set.add(table.relname);
  };
  if ('InsertStmt' in node)
    add(node.InsertStmt.relation, writes, ...(node.InsertStmt.onConflictClause ? [reads] : []));
  else if ('UpdateStmt' in node) add(node.UpdateStmt.relation, reads, writes);
  else if ('DeleteStmt' in node) add(node.DeleteStmt.relation, reads, writes);
  else if ('MergeStmt' in node) add(node.MergeStmt.relation, reads, writes);
  else if ('CopyStmt' in node) add(node.CopyStmt.relation, node.CopyStmt.is_from ? writes : reads);
  else if ('TruncateStmt' in node) {
    for (const table of node.TruncateStmt.relations ?? [])
      if ('RangeVar' in table) add(table.RangeVar, writes);
    if (node.TruncateStmt.behavior === 'DROP_CASCADE') writes.add(ANYTHING);
  } else if ('ExecuteStmt' in node || 'CreateTableAsStmt' in node) add({ relname: ANYTHING }, reads, writes);
}

function addFunction({ funcname = [] }: FuncCall, { reads, writes, locks }: Found): void {
  const [name = '', schema] = funcname.map((part) => ('String' in part ? part.String.sval : '')).reverse();
  if (/^pg_(try_)?advisory_/.test(name)) locks.add(ADVISORY_LOCK);
  else if (name === 'pg_notify') writes.add(NOTIFICATIONS);
  else if (!isHarmless(name, schema)) for (const set of [reads, writes]) set.add(ANYTHING);
}
