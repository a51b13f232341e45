import type { FaultSpan } from '../../../checkers/history/fault-spans.ts';
import type { History } from '../../../histories/history.ts';
import { isAimed } from '../../core/faults/aim.ts';

/** When a fault took effect. An aimed fault waits for its event, and completes as it strikes. */
export function struckAt({ from, begin }: FaultSpan, history: History): number {
  const end = history.pair[from]!;
  return end >= 0 && isAimed(history.value(from)) ? Math.max(begin, history.time[end]!) : begin;
}

/** Whether a pause stopped only the thread at a site. */
export function isStall({ from }: FaultSpan, history: History): boolean {
  return history.pair[from]! >= 0 && history.value(history.pair[from]!) === 'stalled';
}
