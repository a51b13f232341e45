import type { BlindSpotKind } from '../../../checkers/glossary/blind-spots.ts';
import { blindSpotsOf } from '../../core/spec/blind-spots.ts';
import { faultName, isDamage } from '../../findings/fault-names.ts';
import { hasBug, type SavedBug } from '../../findings/saved-bug.ts';
import type { RunResult } from '../../run/pool/run-task.ts';

/** Whether a run may show the saved bug. With `isStrict`, whether it certainly does. */
export function showsBug(result: RunResult, bug: SavedBug, isStrict = false): boolean {
  if (result.state !== 'judged') return false;
  const hasDamage = Object.keys(result.judged.injected).some((kind) => isDamage(faultName(kind, {}) ?? ''));
  return hasBug(result.outcome, bug, { hasDamage, isStrict });
}

/** The blind spots of a run that had no chance to show a bug. */
const VACUOUS: ReadonlySet<string> = new Set([
  'vacuous-check',
  'no-operations',
  'client-exit',
  'failed-operations',
  'few-successes',
  'never-succeeded',
  'empty-reads',
  'missing-result',
  'idle-nemesis',
] satisfies BlindSpotKind[]);

/** Whether a run is evidence that the bug is gone: it passed, and it has exercised the system and the violated invariant. */
export function isConclusive(result: RunResult, { anomalies }: SavedBug): boolean {
  if (result.state !== 'judged' || result.outcome.valid !== true) return false;
  return !blindSpotsOf(result.outcome.verdicts).some(({ name }) => isVacuous(name, anomalies));
}

/** Whether a pass with this blind spot had no chance to show these anomalies. */
export function isVacuous(name: string, anomalies: readonly string[]): boolean {
  return VACUOUS.has(name.split(':')[0]!) || anomalies.some((kind) => name.endsWith(`:${kind}`));
}
