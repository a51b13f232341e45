import { Schema } from './schema.ts';
import { type Access, ANY, accessOf } from './statement.ts';
import { statementsIn } from './words.ts';

/** The statements of a client from its first one until it has no transaction open any more. */
interface Unit {
  readonly accesses: Access[];
  /** Units that were under way at some time while this one was. */
  readonly others: Set<Unit>;
  isSerializable: boolean;
  isOver: boolean;
}

/**
 * Finds transactions that would conflict in a database which runs them at the same time. All anomalies between transactions begin with one that has
 * read what another one changes before the first is over (Adya 1999, section 4.2: an anti-dependency), and that does more than read it. Tables are
 * compared, not rows, so some are found that would not conflict.
 */
export class Overlaps {
  private readonly schema = new Schema();
  private readonly open = new Map<number, Unit>();
  private readonly onFound: (table: string) => void;

  /** `onFound` gets the table that one transaction reads and another one changes. */
  constructor(onFound: (table: string) => void) {
    this.onFound = onFound;
  }

  /** Notes a statement of a client, which may have to wait for others. */
  ask(client: number, sql: string): void {
    const unit = this.open.get(client) ?? this.begin(client);
    for (const words of statementsIn(sql)) {
      this.schema.learn(words);
      const access = accessOf(words, this.schema);
      if (access !== undefined) unit.accesses.push(access);
      else if (words[0] !== 'show' && words.includes('serializable')) unit.isSerializable = true;
    }
  }

  /** Ends the unit of a client, which has its answers and no transaction open. */
  end(client: number): void {
    const unit = this.open.get(client);
    if (unit === undefined) return;
    this.open.delete(client);
    unit.isOver = true;
    for (const other of unit.others) {
      if (!other.isOver) continue;
      // The two are never compared again.
      other.others.delete(unit);
      unit.others.delete(other);
      const table = endangered(unit, other) ?? endangered(other, unit);
      if (table !== undefined) this.onFound(table);
    }
  }

  /** Forgets all open units, since the database has ended. */
  endAll(): void {
    this.open.clear();
  }

  private begin(client: number): Unit {
    const others = new Set(this.open.values());
    const unit: Unit = { accesses: [], others, isSerializable: false, isOver: false };
    for (const other of others) other.others.add(unit);
    this.open.set(client, unit);
    return unit;
  }
}

/** Finds a table that the first unit has read, besides doing something more, and the second changes. */
function endangered(reader: Unit, writer: Unit): string | undefined {
  if (reader.isSerializable && writer.isSerializable) return undefined;
  const { accesses } = reader;
  if (accesses.length < 2 && !accesses.some(({ writes }) => writes.size > 0)) return undefined;
  const written = new Set(writer.accesses.flatMap(({ writes }) => [...writes]));
  for (const { reads } of accesses)
    for (const table of reads)
      if (written.has(table) || written.has(ANY) || (table === ANY && written.size > 0)) return table;
  return undefined;
}
