import type { Failure } from '../known-bugs/outcome.ts';
import { type Mutant, RAFT, STALE_READ } from './subjects.ts';

export interface Judgement {
  readonly run: string;
  /** CPU time of the campaign when the run had ended, s. */
  readonly seconds: number;
  readonly kind: string;
  /** Why the failure is not credited to the mutation. Absent for a find. */
  readonly rejected?: string;
}

/**
 * Decides whether a failure is a find. A mutation shifts the schedule, so a passing control alone does not exclude a bug
 * of the unmutated library. `control` runs the same spec without the mutation, and returns its validity.
 */
export function judge(failure: Failure, symptom: RegExp, budget: number, control: () => unknown): Judgement {
  const { run, seconds, anomalies } = failure;
  const matching = anomalies.find(({ text }) => symptom.test(text));
  const judgement = { run, seconds, kind: (matching ?? anomalies[0])?.text.split(':')[0] ?? 'invalid' };
  if (matching === undefined) return { ...judgement, rejected: 'not a symptom of the mutation' };
  if (seconds > budget) return { ...judgement, rejected: 'over the budget' };
  const valid = control();
  if (valid === true) return judgement;
  return { ...judgement, rejected: valid === false ? 'the control fails too' : 'the control has no verdict' };
}

/**
 * HashiCorp Raft's `VerifyLeader` accepts the response to an earlier request, so a leader that resumes from a pause can serve a stale
 * read. This renames such anomalies, unless the mutation itself causes stale reads.
 */
export function withoutLibraryBug(
  failure: Failure,
  { subject, symptom }: Pick<Mutant, 'subject' | 'symptom'>,
): Failure {
  if (subject.library?.to !== RAFT || symptom === STALE_READ) return failure;
  const anomalies = failure.anomalies.map((anomaly) =>
    anomaly.spansPause ? { ...anomaly, text: `after a pause, ${anomaly.text}` } : anomaly,
  );
  return { ...failure, anomalies };
}
