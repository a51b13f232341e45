import { columnOf, MEMBERS } from './schema.ts';
import { column, type SqlSession } from './session.ts';

type Predicate = readonly [low: number, high: number, group: number];

/** A micro-operation on the `members` table. `found` says whether the statement matched its row. */
export type MemberStep =
  | readonly [f: 'insert', firstKey: number, groups: readonly number[]]
  | readonly [f: 'update', key: number, group: number, found: boolean | null]
  | readonly [f: 'delete', key: number, group: null, found: boolean | null]
  | readonly [f: 'select', predicate: Predicate, keys: readonly number[] | null, method: string];

/** Performs a micro-operation with one statement, and returns it with its result. */
export async function performMemberStep(session: SqlSession, step: MemberStep): Promise<MemberStep> {
  const matchesRow = async (statement: string, key: number): Promise<boolean> =>
    (await session.query(`${statement} WHERE id = ${key}`)).changed > 0;
  switch (step[0]) {
    case 'insert': {
      const [, first, groups] = step;
      const rows = groups.map((group, i) => `(${first + i}, ${first + i}, ${first + i}, ${group})`);
      await session.query(`INSERT INTO ${MEMBERS} VALUES ${rows.join(', ')}`);
      return step;
    }
    case 'update':
      return [
        'update',
        step[1],
        step[2],
        await matchesRow(`UPDATE ${MEMBERS} SET group_id = ${step[2]}`, step[1]),
      ];
    case 'delete':
      return ['delete', step[1], null, await matchesRow(`DELETE FROM ${MEMBERS}`, step[1])];
    case 'select': {
      const [, [low, high, group], , path] = step;
      // Final reads use the secondary index, whose entries move with every update.
      const range = `${columnOf(path === 'latest' ? 'index' : path)} BETWEEN ${low} AND ${high}`;
      const keys = await column(session, `SELECT id FROM ${MEMBERS} WHERE group_id = ${group} AND ${range}`);
      return ['select', step[1], keys.map(Number).sort((a, b) => a - b), path];
    }
  }
}
