import { crashes } from '../../../checkers/any-run/crashes.ts';
import { serverErrors } from '../../../checkers/any-run/server-errors.ts';
import { DEFAULT_BUDGET, type Verdict } from '../../../checkers/checker.ts';
import { runCheckers } from '../../../checkers/compose.ts';
import { historyOf } from '../../../histories/builder.ts';
import type { OpEvent } from '../../../histories/op.ts';
import type { SystemTest } from '../../core/spec/resolve.ts';
import type { IntegrityResult } from '../../core/world/world.ts';
import { normalized } from '../../findings/messages.ts';
import { symptomKeyOf, violationsOf } from '../../findings/symptom.ts';
import { integrityVerdict } from '../../run/perform/integrity.ts';

/** The way in which a native run has failed. */
export interface NativeSymptom {
  /** Equal for runs that probably fail for the same reason. */
  readonly key: string;
  /** Describes the failure if it is no violation. */
  readonly doubt?: string | undefined;
}

/** Judges the events of a native run, with those checkers of its test that need no final reads. */
export function nativeVerdicts(test: SystemTest, events: readonly OpEvent[]): Verdict[] {
  const [compare] = test.workload.checkers(test.workloadOptions);
  const checkers = [crashes(), compare!, serverErrors({ hasErrorCodes: true })];
  const integrity = events.findLast(({ f, type }) => f === 'integrity' && type === 'ok');
  return [
    ...runCheckers(checkers, historyOf(events), { budget: DEFAULT_BUDGET }),
    ...(integrity === undefined ? [] : [integrityVerdict(integrity.value as IntegrityResult[])]),
  ];
}

/** The symptom of a failed run. Undefined if the deployment permits what has happened. */
export function symptomOf(test: SystemTest, events: readonly OpEvent[]): NativeSymptom | undefined {
  for (const verdict of nativeVerdicts(test, events))
    for (const anomaly of violationsOf(verdict)) return { key: symptomKeyOf(anomaly, verdict) };
  if (events.some(({ process }) => process === 'nemesis')) return undefined;
  const { f, error = 'no response from the reference node' } = events.at(-1)!;
  const { command = f } = (events.at(-2)!.value ?? {}) as { readonly command?: string };
  return {
    key: `error ${normalized(error)}`,
    doubt: `in a native run, ${command} failed without a fault: ${error.split('\n')[0]}`,
  };
}

/** The key that a run's symptom would have if its last check had used a clean restart instead of a kill. */
export function keyAfterRestart(test: SystemTest, events: readonly OpEvent[]): string | undefined {
  const isCheck = ({ f, type }: OpEvent) => f === 'verify' && type === 'invoke';
  const restarted = events.map((event) =>
    isCheck(event) ? { ...event, value: { after: 'restart' } } : event,
  );
  return symptomOf(test, restarted)?.key;
}
