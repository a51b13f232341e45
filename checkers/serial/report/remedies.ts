import { DISK } from '../outcome.ts';
import { isSql, isSqlite } from './statements.ts';
import type { Step } from './timeline.ts';

const SQL_REMEDIES = {
  update:
    'Compute the new value inside the UPDATE, or read the row with SELECT … FOR UPDATE in the same transaction.',
  check:
    'Repeat the condition in the WHERE clause of the write and check its row count, or read the row with SELECT … FOR UPDATE in the same transaction.',
};

const SQLITE_REMEDIES = {
  update: 'Compute the new value inside the UPDATE, or read and write in one BEGIN IMMEDIATE transaction.',
  check: 'Check and write in one BEGIN IMMEDIATE transaction, or let a constraint enforce the rule.',
};

const STORE_REMEDIES = {
  update:
    'Change the value with one atomic command, or make the write conditional on the version that was read.',
  check: 'Check and write in one atomic command or script, and act on its result.',
};

const FILE_REMEDIES = {
  update: 'Hold a lock from the read to the write, and replace the file with a rename.',
  check:
    'Hold a lock from the check to the write, or use a call that fails if the check no longer holds, such as an exclusive create.',
};

/** The usual fix of an outdated check that leads to effects in several systems. */
export const REMEDY_ACROSS_SYSTEMS =
  'Hold a lock from the check to the last write, or make the call to the other system idempotent.';

/** The usual fixes of a lost update and of an outdated check, in the store of this write. */
export function remediesFor(write: Step): { readonly update: string; readonly check: string } {
  if (write.to === DISK) return isSqlite(write) ? SQLITE_REMEDIES : FILE_REMEDIES;
  return isSql(write) ? SQL_REMEDIES : STORE_REMEDIES;
}

/** The usual fix of an insert after an outdated check. */
export function insertRemedy(read: Step, write: Step, steps: readonly Step[]): string {
  if (write.to === DISK) return 'Create it exclusively, so that the second attempt fails, and handle EEXIST.';
  const results = steps.filter(({ pattern }) => pattern === write.pattern).map(({ result }) => result);
  if (results.some((result) => result?.error))
    return 'Handle the error of the insert like a failed check, or use an upsert.';
  // Such a clause does not prove that a constraint exists, but a skipped row does.
  const ignoresConflicts = /\bon conflict\b|^insert (or )?ignore\b/i.test(write.text);
  if (ignoresConflicts && results.some((result) => result?.rows === 0))
    return 'Make the insert first, in the same transaction as the other writes, and continue only if it has added a row.';
  return /\b(count|sum|max)\s*\(/i.test(read.text)
    ? 'Lock a parent row with SELECT … FOR UPDATE before the check, in the same transaction, or let a constraint or a sequence enforce the rule.'
    : 'Add a unique constraint and handle its violation, or lock a parent row before the check.';
}
