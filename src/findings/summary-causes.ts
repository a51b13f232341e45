import { nameIn } from '../../checkers/blind-spot.ts';
import type { TestSpec } from '../core/spec/test-spec.ts';
import type { Cause } from './cause.ts';
import { findingId } from './finding-id.ts';
import { normalized } from './messages.ts';
import type { RunSummary } from './run-summary.ts';
import { systemOf } from './subject.ts';

/** The blind spots that quote an error after their first colon. */
const ERROR_BLIND_SPOTS: readonly (string | undefined)[] = [
  'ignored-error',
  'uncaught-error',
  'caught-assertion',
];

/** The codes of unknown verdicts whose reason quotes an error or a feature. */
const ERROR_REASON = /:(checker-error|unsupported-feature)$/;

/**
 * Derives causes from a run's index line alone, for a run without anomalies or a line stored by release 0.3.0 or earlier.
 * Each reason for an unknown verdict is a separate cause. With `splitsKinds`, so is each anomaly kind.
 */
export function causesFromSummary(line: RunSummary, spec: TestSpec, splitsKinds: boolean): Cause[] {
  const { valid, kinds = [], names } = line;
  const subject = systemOf(spec);
  const selectedKinds = valid === 'unknown' || (splitsKinds && valid === false) ? kinds : kinds.slice(0, 1);
  const causes = (selectedKinds.length > 0 ? selectedKinds : ['failure']).map((kind) => {
    const code = nameIn(names, kind);
    const symptom = `${valid} ${valid === false ? kind : (code ?? normalized(kind))}`;
    const errors = valid === 'unknown' ? errorsOf(kind, code ?? '', line) : [];
    const variants = errors.map((error) => ({ kind, summary: '', error: normalized(error) }));
    const cause = { id: findingId(subject, symptom), subject, symptom, kind, summary: '', faults: [] };
    return variants.length === 0 ? cause : { ...cause, variants };
  });
  return causes.filter(({ id }, i) => causes.findIndex((other) => other.id === id) === i);
}

/** The errors that made a verdict unknown. */
function errorsOf(reason: string, code: string, { doubts = [], names }: RunSummary): string[] {
  const afterColon = (text: string) => text.slice(text.indexOf(': ') + 2);
  if (ERROR_REASON.test(code)) return [afterColon(reason)];
  if (!/^(strict|possible-violation):/.test(code)) return [];
  return doubts.filter((text) => ERROR_BLIND_SPOTS.includes(nameIn(names, text))).map(afterColon);
}
