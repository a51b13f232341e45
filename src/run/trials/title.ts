import { trialReportIn } from '../../../checkers/serial/serial.ts';
import type { Outcome } from '../../core/spec/outcome.ts';
import { isUnconfirmed } from '../snapshots/confirm.ts';

/** Names a finding in one line. With `isSpecific`, it also names the data, which distinguishes the bugs of one route. */
export function titleOf(
  { valid, verdicts }: Pick<Outcome, 'valid' | 'verdicts'>,
  isSpecific = false,
): string {
  const { anomalies, reason } = verdicts.find((verdict) => verdict.valid === valid)!;
  const [first] = anomalies;
  if (first === undefined) return `unknown: ${reason}`;
  // The subtype is part of a finding's ID, and calls any two requests of one route "twice".
  const { title } = trialReportIn(verdicts) ?? {};
  const subtype = title === undefined ? first.subtype : first.subtype?.replace(/^.* twice/, () => title);
  const certainty = isUnconfirmed({ verdicts }) ? 'unconfirmed ' : valid === false ? '' : 'possible ';
  return `${certainty}${first.kind}: ${subtype ?? first.error ?? first.message}${isSpecific && first.conflict ? `, on ${first.conflict}` : ''}`;
}
