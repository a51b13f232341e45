import { isCovered } from '../../../../checkers/any-run/unchecked.ts';
import { blindSpot, blindSpotVerdictFields } from '../../../../checkers/blind-spot.ts';
import type { BlindSpot, Verdict } from '../../../../checkers/checker.ts';
import { escapeVerdict } from '../../../../checkers/compose.ts';
import type { LedgerEvidence } from '../../ledger/ledger.ts';

const ADVICE = 'record plain data, or give the class a toJSON method';

/**
 * Reports values that checkers compared but that the history does not record faithfully. If all such values are
 * recorded as the same string, the verdict is `unknown`. If only a part is missing, which the comparison may not
 * need, the result is a blind spot.
 */
export function flawedValues({ checked, flaws = [] }: LedgerEvidence): Verdict[] {
  const spots: BlindSpot[] = [];
  let reason: string | undefined;
  for (const { f, event, hidden } of flaws) {
    const scopes = checked.filter(({ covers, events }) => event < events && isCovered(covers, f));
    if (scopes.length === 0) continue;
    if (hidden === undefined) {
      const text = `a ${f} returned undefined, which means "no result", so the history has its argument instead; return null for a missing value`;
      spots.push(blindSpot(`missing-result:${f}`, text));
      continue;
    }
    const { className, extent } = hidden;
    if (extent === 'all' || (extent === 'part' && scopes.some(({ comparesWhole }) => comparesWhole)))
      reason ??= `the values of ${f} cannot be compared: a ${className} has no public fields, so the history records every one as the same text; ${ADVICE}`;
    else
      spots.push(
        blindSpot(
          `incomparable-values:${className}`,
          `checkers cannot compare ${className} objects, because the history does not record their private state; ${ADVICE}`,
        ),
      );
  }
  if (reason === undefined && spots.length === 0) return [];
  const valid = reason === undefined ? true : 'unknown';
  return [
    escapeVerdict({
      checker: 'evidence',
      valid,
      anomalies: [],
      counts: {},
      ...blindSpotVerdictFields(spots),
      reason,
    }),
  ];
}
