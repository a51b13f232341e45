import { faultsOf } from '../../../checkers/history/fault-spans.ts';
import type { History } from '../../../histories/history.ts';
import { MILLISECOND, type Nanos } from '../../core/world/nanos.ts';
import type { Violation } from './violation.ts';

/** This many of the last faults before a violation get a snapshot. */
const SNAPSHOT_COUNT = 3;

/** A snapshot precedes its fault by this much, so that it also fits the runs without that fault. */
const SNAPSHOT_LEAD: Nanos = 100 * MILLISECOND;

/**
 * Predicts where a search will branch: just before the last faults or, without faults, at 1/4, 1/2 and 3/4 of the way to the
 * violation.
 */
export function likelyBranchPoints({ shown }: Violation, history: History): Nanos[] {
  const faults = [...new Set(faultsOf(history).spans.map(({ begin }) => begin))].filter(
    (time) => time <= shown,
  );
  if (faults.length > 0) return faults.slice(-SNAPSHOT_COUNT).map((time) => time - SNAPSHOT_LEAD);
  return [1, 2, 3].map((quarter) => Math.round((shown * quarter) / 4));
}
