import { idsToSkip, ServerError, type Session } from '../sql/session.ts';
import { literal, quoted } from './tables.ts';

const BITS: Readonly<Record<string, bigint>> = {
  tinyint: 8n,
  smallint: 16n,
  mediumint: 24n,
  int: 32n,
  bigint: 64n,
};

/** Advances the AUTO_INCREMENT counters of a database. It skips the tables that are in use, or that the user may not alter. */
export async function advanceCounters(session: Session, database: string, variant: number): Promise<void> {
  const where = `where table_schema = ${literal(database)}`;
  const [counters, columns] = await session.query([
    `select table_name, auto_increment from information_schema.tables ${where} and auto_increment is not null order by 1`,
    `select table_name, data_type, column_type from information_schema.columns ${where} and extra like '%auto_increment%'`,
  ]);
  const limits = new Map(
    columns!.map(([table, type, definition]) => [
      table,
      2n ** ((BITS[type!] ?? 24n) - (definition!.includes('unsigned') ? 0n : 1n)),
    ]),
  );
  for (const [i, [table, next]] of counters!.entries()) {
    const count = idsToSkip(variant, i, (limits.get(table) ?? 0n) - BigInt(next!));
    if (count === 0n) continue;
    await session
      .query([`alter table ${quoted(database)}.${quoted(table!)} auto_increment = ${BigInt(next!) + count}`])
      .catch((error: unknown) => {
        if (!(error instanceof ServerError)) throw error;
      });
  }
}
