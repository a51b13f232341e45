import type { Verdict } from '../../../checkers/checker.ts';
import { together } from '../../../checkers/compose.ts';
import type { Outcome } from '../../core/spec/outcome.ts';

type Judged = Pick<Outcome, 'valid' | 'verdicts' | 'fingerprint'>;

/** The checker name for the verdict that reports a mismatch between a run from a snapshot and its repetition from time zero. */
export const SNAPSHOT_CHECKER = 'snapshot';

/** Marks a finding whose search was stopped before it had confirmed the finding. */
export const UNCONFIRMED: Verdict = {
  checker: 'confirmation',
  valid: 'unknown',
  anomalies: [],
  counts: {},
  vacuous: [],
  reason: 'this finding is unconfirmed, because the search was stopped; replay it, or raise the budget',
};

export function isUnconfirmed({ verdicts }: Pick<Outcome, 'verdicts'>): boolean {
  return verdicts.some(({ checker }) => checker === UNCONFIRMED.checker);
}

const ADVICE =
  'Either the run is not deterministic, or the snapshot was restored incorrectly. Run the seed with --verify-determinism, and repeat the test with MOMUS_SNAPSHOTS=off';

/**
 * Compares a run from time zero with the same run from a snapshot, and returns the former's outcome. If they differ, it adds
 * an unknown verdict, since a violation in the snapshot run may be real. Validity is compared as well as fingerprints,
 * because the fingerprint does not cover the programs' assertions.
 */
export function confirmedOutcome<T extends Judged>(fromZero: T, fromSnapshot: Judged): T {
  const isSameHistory = fromZero.fingerprint === fromSnapshot.fingerprint;
  if (isSameHistory && fromZero.valid === fromSnapshot.valid) return fromZero;
  const difference = isSameHistory
    ? 'the same history, but a different verdict'
    : `different histories (fingerprints ${fromSnapshot.fingerprint} and ${fromZero.fingerprint})`;
  const verdict: Verdict = {
    checker: SNAPSHOT_CHECKER,
    valid: 'unknown',
    anomalies: [],
    counts: {},
    vacuous: [],
    reason: `the run from a snapshot and its repetition from time zero have ${difference}. ${ADVICE}. ${seenFromSnapshot(fromSnapshot)}`,
  };
  const verdicts = [...fromZero.verdicts, verdict];
  return { ...fromZero, verdicts, valid: together(verdicts.map(({ valid }) => valid)) };
}

/** Describes the first finding of a run that was not valid. */
export function seenFromSnapshot({ valid, verdicts }: Judged): string {
  const { checker, anomalies, reason } = verdicts.find((verdict) => verdict.valid === valid)!;
  const [first] = anomalies;
  return valid === false && first !== undefined
    ? `From the snapshot, ${checker} found ${first.kind}: ${first.message}`
    : `From the snapshot, ${checker} was ${valid === false ? 'invalid' : 'unknown'}${reason === undefined ? '' : `: ${reason}`}`;
}
