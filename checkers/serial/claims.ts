import { type Difference, isRecord } from '../comparison/differences.ts';
import { isInterrupted, isSuccess, type TrialOutcome } from './outcome.ts';
import { timeOf } from './times.ts';

/**
 * Whether a difference before the retry is a claim, such as a lease on an idempotency key. A claim is the only effect of an operation that
 * has failed: one new row with a time, which a successful retry then completes or deletes.
 */
export function isClaim({ path, expected }: Difference, outcome: TrialOutcome): boolean {
  const [first, retry] = outcome.observations;
  if (!isInterrupted(outcome) || expected !== undefined) return false;
  if (isSuccess(first!.responses.A) || !isSuccess(retry?.responses.A)) return false;
  const [table, ...others] = Object.keys(first!.tables);
  if (path !== `${table}[]` || others.length + Object.keys(first!.requests).length > 0) return false;
  const { added, removed } = first!.tables[table!]!;
  const [row] = added;
  if (added.length + removed.length > 1 || !isRecord(row)) return false;
  const columns = Object.keys(row).filter((column) => timeOf(String(row[column]), outcome.now) === undefined);
  const contentOf = (one: unknown) => JSON.stringify(columns.map((column) => (one as typeof row)[column]));
  return (
    columns.length < Object.keys(row).length &&
    !retry!.tables[table!]?.added.map(contentOf).includes(contentOf(row))
  );
}
