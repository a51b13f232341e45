import { append } from './appends.ts';
import type { Dialect } from './dialects.ts';
import { type MemberStep, performMemberStep } from './members.ts';
import { columnOf, SQL_TABLES, tableOf } from './schema.ts';
import type { SqlSession } from './session.ts';

type Row = readonly [key: number, elements: readonly unknown[]];

/** A micro-operation of the workload `sql`. */
export type Step =
  | MemberStep
  | readonly [f: 'r', key: number, elements: readonly unknown[] | null, method: string]
  | readonly [f: 'scan', range: readonly [number, number], rows: readonly Row[] | null, method: string]
  | readonly [f: 'append', key: number, element: number, method: string]
  | readonly [f: 'append-rollback', key: number, element: number, method: string];

/** Whether a micro-operation must see every commit that was acknowledged before its transaction began. */
export function readsLatest(step: Step): boolean {
  return (step[0] === 'r' || step[0] === 'select') && step[3] === 'latest';
}

export function isWrite([f]: Step): boolean {
  return f !== 'r' && f !== 'scan' && f !== 'select';
}

/** Performs micro-operations in the open transaction, and returns them with their results. */
export async function performSteps(
  session: SqlSession,
  dialect: Dialect,
  steps: readonly Step[],
): Promise<Step[]> {
  // The final reads (method `latest`) cover many keys, so fetch them with one query.
  const latestKeys = steps.some(isWrite)
    ? []
    : steps.flatMap((step) => (step[0] === 'r' && readsLatest(step) ? [step[1]] : []));
  const latest =
    latestKeys.length === 0 ? null : await select(session, SQL_TABLES, `id IN (${latestKeys.join(', ')})`);
  const results: Step[] = [];
  for (const step of steps) {
    if (step[0] === 'r') {
      const [, key, , path] = step;
      const rows =
        latest !== null && readsLatest(step)
          ? latest.filter(([id]) => id === key)
          : await select(session, [tableOf(key)], `${columnOf(path)} = ${key}`);
      // If a corrupt index returns the row twice, the checker sees duplicate elements.
      results.push(['r', key, rows.flatMap(([, elements]) => elements), path]);
    } else if (step[0] === 'scan') {
      const [, [low, high], , path] = step;
      const rows = await select(session, SQL_TABLES, `${columnOf(path)} BETWEEN ${low} AND ${high}`);
      results.push(['scan', step[1], rows, path]);
    } else if (step[0] === 'append' || step[0] === 'append-rollback') {
      const [f, key, element, method] = step;
      if (f === 'append-rollback') await session.query('SAVEPOINT before_append');
      await append(session, dialect, key, element, method);
      if (f === 'append-rollback') await session.query('ROLLBACK TO SAVEPOINT before_append');
      results.push(step);
    } else results.push(await performMemberStep(session, step));
  }
  return results;
}

/** Selects the matching rows of these tables with one statement, and sorts them by key. */
async function select(session: SqlSession, tables: readonly string[], condition: string): Promise<Row[]> {
  const selects = tables.map((table) => `SELECT id, elements FROM ${table} WHERE ${condition}`);
  const { rows } = await session.query(selects.join(' UNION ALL '));
  return rows
    .map(({ id, elements }): Row => [Number(id), String(elements).split(',').map(parseElement)])
    .sort((a, b) => a[0] - b[0]);
}

/** Parses a list element. Corrupt text is returned unchanged, so that the checker can show it. */
function parseElement(text: string): number | string {
  return /^\d+$/.test(text) ? Number(text) : text;
}
