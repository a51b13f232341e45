import type { History } from '../../histories/history.ts';
import { printable } from '../../histories/text/printable.ts';
import type { Verdict } from '../checker.ts';
import { describeInterruption, describeOperations } from './describe.ts';
import { OUTCOME_EVENT, type TrialOutcome } from './outcome.ts';
import { lastValueOf } from './serial.ts';

/** The requests and the fault of a trial in which a service has crashed. */
export interface Trigger {
  readonly routes: readonly string[];
  /** As a finding lists it. Absent in a serial run, and for a kill, which the history records. */
  readonly needs?: string | undefined;
}

const NEEDS = { 'failed-call': 'a failed call', 'lost-response': 'a lost response' } as const;

/** Adds the trial's requests, its call and its fault to a verdict of another checker. */
export function withTrigger(verdict: Verdict, history: History, kind: string): Verdict {
  const outcome = lastValueOf<TrialOutcome>(history, OUTCOME_EVENT);
  if (verdict.valid !== false || outcome === undefined) return verdict;
  const routes = [...new Set(outcome.participants.map(({ route }) => route))].sort();
  const isConcurrent = kind !== 'serial' && (outcome.participants.length > 1 || kind === 'burst');
  const trigger: Trigger = {
    routes,
    needs: isConcurrent ? 'concurrent requests' : NEEDS[kind as keyof typeof NEEDS],
  };
  return {
    ...verdict,
    notes: [...(verdict.notes ?? []), printable(describe(outcome, kind))],
    details: { ...verdict.details, trigger },
  };
}

export function triggerIn(verdicts: readonly Verdict[]): Trigger | undefined {
  return verdicts.find(({ details }) => details?.trigger)?.details?.trigger as Trigger | undefined;
}

function describe(outcome: TrialOutcome, kind: string): string {
  const operations = describeOperations(outcome);
  if (kind === 'serial') return `in a serial run of ${operations}, without any fault`;
  if (kind === 'burst') return `while many copies of ${operations} ran at once`;
  if (kind === 'kill' || kind in NEEDS) return `during ${operations}: ${describeInterruption(outcome)}`;
  const held = outcome.calls.find(({ disturbance }) => disturbance === 'held');
  return `while running ${operations} concurrently${held ? `, with a delay of ${held.from}'s call "${held.text}" to ${held.to}` : ''}`;
}
