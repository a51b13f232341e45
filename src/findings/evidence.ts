// Decides what an entry of the known-findings file records about a finding.

import type { Entry } from './entry.ts';
import { severityOf } from './fault-classes.ts';
import { POWER_LOSS } from './fault-names.ts';
import { type Finding, hasEvidence } from './finding.ts';
import { describedAnomaly } from './former/entries.ts';
import { neededNames } from './known.ts';
import { commonPattern } from './messages.ts';
import { broadKey, ISOLATION, OUTAGE } from './symptom.ts';
import { lists, TRAITS } from './traits.ts';

/** With more messages than this, the numbers in which they differ evidently vary. */
const MAX_MESSAGES = 2;

/** Why a finding cannot be in a known-findings file; undefined if it can. */
export function whyUnacceptable({ status, valid, fastest }: Finding): string | undefined {
  if (valid === 'crashed') return 'its runs ended with an error of the test or of Momus, and have no verdict';
  if (status === 'documented') return 'it is a documented weakness, which does not fail a job with --known';
  return fastest.isUnconfirmed && 'it is unconfirmed; momus replay decides it';
}

/** Returns the entry with the evidence of a finding added. An entry without `needs` is new, or from an earlier release. */
export function withEvidence(entry: Entry, finding: Finding): Entry {
  const { symptom, traits, untriaged, faultClass, mildestClass, settings = [] } = finding;
  const isReduced = hasEvidence(finding) && faultClass !== undefined;
  const isNarrow = !isReduced && (entry.after !== undefined || (entry.needs ?? faultClass) === undefined);
  const described = entry.kinds === undefined ? describedAnomaly(entry.finding) : undefined;
  const seen = {
    ...traits,
    // Which anomaly shows a loss, and with which error clients see an outage, depends on the run.
    kinds: symptom === ISOLATION || untriaged?.kinds ? [described ?? [], traits.kinds ?? []].flat() : [],
    errors: broadKey(symptom) !== OUTAGE || untriaged?.errors ? traits.errors : [],
    ...(!isNarrow && { after: [], lost: [] }),
  };
  const merged = TRAITS.map((name) => {
    const added = (seen[name] ?? []).filter((value) => !lists(entry, name, value));
    const values = [...new Set([...(entry[name] ?? []), ...added])];
    if (name === 'messages' && values.length > MAX_MESSAGES) return [name, [values.reduce(commonPattern)]];
    return [name, values.length > 0 ? values : entry[name]];
  });
  // The classes in `after` end with the worst.
  const worst = isNarrow ? traits.after?.[0]?.split(', ').at(-1) : undefined;
  const stated = entry.needs ?? faultClass ?? worst ?? mildestClass;
  // A crash that has occurred under milder faults does not need the stated class.
  const milder = entry.after === undefined ? (untriaged?.after ?? []) : [];
  const [needs] = [stated ?? [], milder].flat().sort((a, b) => severityOf(a) - severityOf(b));
  const names = faultClass === undefined ? [] : neededNames(settings);
  return {
    ...entry,
    needs,
    settings: entry.settings ?? (entry.needs === undefined && names.length > 0 ? names : undefined),
    files: entry.files ?? (isReduced && needs === POWER_LOSS ? finding.neededFiles : undefined),
    ...Object.fromEntries(merged),
    ...(isReduced && { after: undefined, lost: undefined }),
  };
}
