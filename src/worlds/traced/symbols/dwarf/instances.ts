import type { AddressRange } from '../frame-ranges.ts';
import { Cursor } from './cursor.ts';
import { readEntry, skipEntry, TAG } from './entry.ts';
import { rangesOf } from './ranges.ts';
import type { Reference, Unit } from './unit.ts';

/** The code of a function: an out-of-line copy, or an inlined call (DWARF 5, section 3.3.8). */
export interface Instance {
  /** The entry that describes the function. */
  readonly origin: Reference;
  readonly ranges: readonly AddressRange[];
  /** The first address, if the compiler has recorded it. */
  readonly entry: number | null;
  /** Null for an out-of-line copy. */
  readonly caller: Instance | null;
  /** An index in the unit's table of files, or -1. */
  readonly callFile: number;
  readonly callLine: number;
}

/** Yields each function that has code, followed by its inlined calls, callers first. */
export function* instancesOf(unit: Unit): Generator<readonly Instance[]> {
  // For each open entry, the instance that contains it. GCC nests the code of lambdas in that of their function.
  const open: ({ readonly instance: Instance; readonly all: Instance[] } | null)[] = [];
  for (const cursor = new Cursor(unit.file.sections.info, unit.rootAt); cursor.at < unit.end;) {
    const { at } = cursor;
    const abbreviation = unit.next(cursor);
    const parent = open.at(-1) ?? null;
    let current = parent;
    if (abbreviation === null) open.pop();
    else if (
      abbreviation.tag === TAG.subprogram ? abbreviation.hasCode : isInlinedIn(abbreviation.tag, parent)
    ) {
      const entry = readEntry(cursor, abbreviation, unit);
      const outer = abbreviation.tag === TAG.subprogram ? null : parent;
      const ranges = rangesOf(unit, entry);
      const first = entry.entryPc ?? entry.lowPc;
      const instance: Instance = {
        origin: (outer && unit.reference(entry.abstractOrigin)) ?? { unit, at },
        ranges,
        entry:
          (first &&
            (first.kind === 'constant' ? (ranges[0]?.start ?? 0) + first.raw : unit.address(first))) ||
          null,
        caller: outer?.instance ?? null,
        callFile: entry.callFile?.raw ?? -1,
        callLine: entry.callLine?.raw ?? 0,
      };
      current = { instance, all: outer?.all ?? [] };
      current.all.push(instance);
    } else {
      skipEntry(cursor, abbreviation, unit);
      if (abbreviation.tag === TAG.subprogram) current = null;
    }
    if (abbreviation?.hasChildren) open.push(current);
    else if (current !== null && current.instance.caller === null && current !== open.at(-1))
      yield current.all;
  }
}

function isInlinedIn(tag: number, parent: object | null): boolean {
  return tag === TAG.inlinedSubroutine && parent !== null;
}
