import type { Reference } from './outcome.ts';

/** The tables of files that a comparison leaves out. */
export interface TemporaryFiles {
  readonly temporary: ReadonlySet<string>;
  /** The tables that also have lasting files, whose names have the same pattern as the temporary ones. */
  readonly ambiguous: readonly string[];
}

/**
 * Finds the tables in which a serial run has created a file and removed it again. A table holds data instead if another run has
 * changed it without doing so: one operation then deletes what the other has stored.
 */
export function temporaryFilesOf(references: readonly Reference[]): TemporaryFiles {
  const runsChanging = (table: string) =>
    references.filter(({ observations }) => observations.some(({ tables }) => Object.hasOwn(tables, table)));
  const temporary = [...new Set(references.flatMap((run) => run.temporary ?? []))].filter((table) =>
    runsChanging(table).every((run) => run.temporary?.includes(table)),
  );
  return {
    temporary: new Set(temporary),
    ambiguous: temporary.filter((table) => runsChanging(table).length > 0),
  };
}
