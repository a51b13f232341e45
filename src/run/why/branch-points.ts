import { faultsOf } from '../../../checkers/history/fault-spans.ts';
import type { History } from '../../../histories/history.ts';
import { MILLISECOND, type Nanos } from '../../core/world/nanos.ts';
import type { Violation } from './violation.ts';

/** The number of faults before a violation that each get a snapshot. */
const FAULTS = 3;

/** A snapshot precedes its fault by this much, so that it also fits the runs without that fault. */
const AHEAD: Nanos = 100 * MILLISECOND;

/** The likely start times of a search's branches: just before the last faults, or else at quarters of the time to the violation. */
export function likelyBranchPoints({ shown }: Violation, history: History): Nanos[] {
  const faults = [...new Set(faultsOf(history).spans.map(({ begin }) => begin))].filter(
    (time) => time <= shown,
  );
  if (faults.length > 0) return faults.slice(-FAULTS).map((time) => time - AHEAD);
  return [1, 2, 3].map((quarter) => Math.round((shown * quarter) / 4));
}
