import { History } from '../../histories/history.ts';
import type { MemberListOptions, MemberLists } from './member-lists.ts';
import { isMemberStep, type ListStep, rowsOf, type Step, type TransactionEvent } from './steps.ts';
import { NOT_SCANNED } from './vocabulary.ts';
import type { Writes } from './writes.ts';

/**
 * Translates SQL transactions to `list-append` transactions, event for event. A scan becomes a read of each row that
 * it returned. With `predicates`, it also reads an empty list from every other key in its range. These rows are never
 * deleted and keep their keys, so that is exactly the scan's version set (Adya 1999, section 3.1.2).
 *
 * Example: a scan of keys 1 to 2 that returned only row 1 = [7] becomes `["r", 1, [7]]` and `["r", 2, []]`.
 */
export function asLists(
  history: History,
  events: readonly TransactionEvent[],
  { writes, lists }: { readonly writes: Writes; readonly lists: MemberLists },
  options: MemberListOptions,
): History {
  const translateMemberStep = lists.translation(options);
  const translate = (step: Step, transaction: TransactionEvent, stepIndex: number): ListStep[] => {
    if (isMemberStep(step)) return translateMemberStep(step, transaction, stepIndex);
    if (step[0] === 'append') return [['append', step[1], step[2]]];
    if (!transaction.isAcknowledged) return [];
    const rows = new Map(rowsOf(step));
    if (step[0] === 'scan' && options.predicates)
      for (const key of writes.keysIn(step[1])) if (!rows.has(key)) rows.set(key, NOT_SCANNED);
    // Elements that were rolled back are reported separately, under a more precise name than `garbage-read`.
    return [...rows].map(([key, elements]): ListStep => {
      if (elements === NOT_SCANNED) return ['r', key, elements];
      return ['r', key, elements.filter((element) => writes.rollbackOf(key, element) === undefined)];
    });
  };
  const values = history.columns.values.slice();
  for (const transaction of events)
    values[transaction.event] = transaction.steps.flatMap((step, stepIndex) =>
      translate(step, transaction, stepIndex),
    );
  return new History({ ...history.columns, values });
}
