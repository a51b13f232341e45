import { Schema } from './schema.ts';
import { type Access, ANY, accessOf } from './statement.ts';
import { statementsIn } from './words.ts';

/** A transaction, or a statement outside any transaction: all that a client sends until it is next idle. */
interface Unit {
  readonly accesses: Access[];
  /** The units that overlapped this one in time. */
  readonly overlapping: Set<Unit>;
  isSerializable: boolean;
  isOver: boolean;
}

/**
 * Finds transactions that could conflict if the database ran them concurrently. Every isolation anomaly involves an anti-dependency
 * (Adya 1999, section 4.2): one transaction reads data that a concurrent transaction changes, and the reader also does something
 * besides that read. The check compares tables rather than rows, so it may report transactions that would not conflict.
 */
export class Overlaps {
  private readonly schema = new Schema();
  private readonly open = new Map<number, Unit>();
  private readonly onFound: (table: string) => void;

  /** `onFound` receives the table that one transaction reads and another changes. */
  constructor(onFound: (table: string) => void) {
    this.onFound = onFound;
  }

  /** Records a client's statement when it is sent, before any wait for other clients. */
  ask(client: number, sql: string): void {
    const unit = this.open.get(client) ?? this.begin(client);
    for (const words of statementsIn(sql)) {
      this.schema.learn(words);
      const access = accessOf(words, this.schema);
      if (access !== undefined) unit.accesses.push(access);
      else if (words[0] !== 'show' && words.includes('serializable')) unit.isSerializable = true;
    }
  }

  /** Ends a client's unit, once it has received all responses and has no open transaction. */
  end(client: number): void {
    const unit = this.open.get(client);
    if (unit === undefined) return;
    this.open.delete(client);
    unit.isOver = true;
    for (const other of unit.overlapping) {
      if (!other.isOver) continue;
      // Each pair is compared only once, when the later unit ends.
      other.overlapping.delete(unit);
      unit.overlapping.delete(other);
      const table = conflictingTable(unit, other) ?? conflictingTable(other, unit);
      if (table !== undefined) this.onFound(table);
    }
  }

  /** Discards all open units after the database has stopped. */
  endAll(): void {
    this.open.clear();
  }

  private begin(client: number): Unit {
    const overlapping = new Set(this.open.values());
    const unit: Unit = { accesses: [], overlapping, isSerializable: false, isOver: false };
    for (const other of overlapping) other.overlapping.add(unit);
    this.open.set(client, unit);
    return unit;
  }
}

/** Returns a table that `reader` reads and `writer` changes, unless that read is all that `reader` does. */
function conflictingTable(reader: Unit, writer: Unit): string | undefined {
  if (reader.isSerializable && writer.isSerializable) return undefined;
  const { accesses } = reader;
  if (accesses.length < 2 && !accesses.some(({ writes }) => writes.size > 0)) return undefined;
  const written = new Set(writer.accesses.flatMap(({ writes }) => [...writes]));
  for (const { reads } of accesses)
    for (const table of reads)
      if (written.has(table) || written.has(ANY) || (table === ANY && written.size > 0)) return table;
  return undefined;
}
