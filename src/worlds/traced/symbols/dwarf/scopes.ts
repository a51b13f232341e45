import { lastAtMost } from '../../../../core/binary-search.ts';
import { Cursor } from './cursor.ts';
import { skipEntry, TAG } from './entry.ts';
import type { Unit } from './unit.ts';

const SCOPE_TAGS: ReadonlySet<number> = new Set([
  TAG.namespace,
  TAG.class,
  TAG.structure,
  TAG.union,
  TAG.enumeration,
  TAG.subprogram,
]);

/** The nesting of a unit's namespaces, types and functions. DWARF has no links from an entry to its parent. */
export class Scopes {
  /** For each scope its offset, its end, the index of its parent plus one, and its tag. */
  private readonly table: Uint32Array;

  constructor(unit: Unit) {
    const table: number[] = [];
    // For each open entry, the number of the innermost scope, counted from 1.
    const open: number[] = [];
    for (const cursor = new Cursor(unit.file.sections.info, unit.rootAt); cursor.at < unit.end;) {
      const { at } = cursor;
      const abbreviation = unit.next(cursor);
      if (abbreviation === null) {
        const closed = open.pop();
        if (closed && closed !== open.at(-1)) table[4 * closed - 3] = at;
        continue;
      }
      skipEntry(cursor, abbreviation, unit);
      if (!abbreviation.hasChildren) continue;
      const parent = open.at(-1) ?? 0;
      const isScope = SCOPE_TAGS.has(abbreviation.tag);
      open.push(isScope ? table.push(at, unit.end, parent, abbreviation.tag) / 4 : parent);
    }
    this.table = Uint32Array.from(table);
  }

  /** Returns the innermost scope that contains an entry. */
  parentOf(at: number): { at: number; tag: number } | null {
    const { table } = this;
    let index = lastAtMost(table.length / 4, (i) => table[4 * i]!, at - 1);
    while (index >= 0 && table[4 * index + 1]! <= at) index = table[4 * index + 2]! - 1;
    return index < 0 ? null : { at: table[4 * index]!, tag: table[4 * index + 3]! };
  }
}
