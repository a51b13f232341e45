import type { Dialect } from './dialects.ts';
import { columnOf, insertion, tableOf } from './schema.ts';
import { column, type SqlSession } from './session.ts';

/** The error message for a row that can be neither inserted nor updated: it exists outside the snapshot. */
export const WRITE_CONFLICT = 'write-conflict';

/** Appends an element to a row with one of the workload's append methods, and inserts the row if it is absent. */
export async function append(
  session: SqlSession,
  dialect: Dialect,
  key: number,
  element: number,
  method = 'upsert',
): Promise<void> {
  const table = tableOf(key);
  const appended = dialect.concat(`${table}.elements`, `',${element}'`);
  const assign = (elements: string): string => `elements = ${elements}, last_element = ${element}`;
  if (method === 'upsert') {
    await session.query(`${insertion(key, element)} ${dialect.onDuplicate} ${assign(appended)}`);
    return;
  }
  const where = `WHERE ${columnOf(method === 'index-update' ? 'index' : 'primary-key')} = ${key}`;
  const update = async (value: string): Promise<boolean> =>
    (await session.query(`UPDATE ${table} SET ${assign(value)} ${where}`)).changed > 0;
  if (method === 'select-for-update') {
    const [elements] = await column(session, `SELECT elements FROM ${table} ${where}${dialect.forUpdate}`);
    if (elements !== undefined && (await update(`'${elements.replaceAll("'", "''")},${element}'`))) return;
  } else if (method !== 'insert-update' && (await update(appended))) return;
  if (await tryInsert(session, dialect, key, element)) return;
  if (!(await update(appended))) throw new Error(WRITE_CONFLICT);
}

/** Inserts a row, or returns false if it exists. The savepoint keeps PostgreSQL from aborting the whole transaction. */
async function tryInsert(
  session: SqlSession,
  { duplicateKey }: Dialect,
  key: number,
  element: number,
): Promise<boolean> {
  let isInserted = true;
  await session.query('SAVEPOINT before_insert');
  try {
    await session.query(insertion(key, element));
  } catch (error) {
    const { code, message } = error as { readonly code?: unknown; readonly message?: unknown };
    if (!duplicateKey.test(String(code)) && !duplicateKey.test(String(message))) throw error;
    await session.query('ROLLBACK TO SAVEPOINT before_insert');
    isInserted = false;
  }
  await session.query('RELEASE SAVEPOINT before_insert');
  return isInserted;
}
