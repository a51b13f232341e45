// Names the pattern of a half-done operation, if its calls and its differences prove it.

import type { Match } from '../mismatch.ts';
import { DISK, isSuccess, type Reference, type TrialOutcome } from '../outcome.ts';
import { isFileTable } from '../paths.ts';
import { dataOf, isDequeue, isSql, isSqlite } from './statements.ts';
import { isWrite, type Step, transactionOf } from './timeline.ts';
import type { Diagnosis } from './trial-report.ts';

export function diagnoseInterruption(
  steps: readonly Step[],
  outcome: TrialOutcome,
  { mismatches }: Match,
  references: readonly Reference[],
): Diagnosis | undefined {
  const at = steps.findIndex(({ disturbance }) => disturbance !== undefined);
  const fault = steps[at];
  if (fault === undefined || outcome.mode === undefined) return undefined;
  const hasTakenEffect = (step: Step) =>
    step.effect === 'write' && (step === fault ? fault.disturbance === 'lost-response' : !step.result?.error);
  const done = steps.slice(0, at + 1).filter(hasTakenEffect);
  const last = done.at(-1);
  if (
    isBlockedByMemory(
      outcome,
      references,
      done.filter((step) => step !== fault),
    )
  )
    return {
      name: 'missing cleanup',
      explanation: `After the error, the retry was rejected although no stored data had changed. Most likely, ${fault.from} has kept a lock, a flag or a failed result in memory.`,
      remedy: 'Release or reset that state when this call fails.',
    };
  if (last === undefined) return undefined;
  const isOnlyRetry = mismatches.some(({ differences }) =>
    differences.every(({ isAfterRetry }) => isAfterRetry),
  );
  const later = steps.slice(at + 1).filter(isWrite);
  if (last === fault && later.some(({ pattern }) => pattern === fault.pattern))
    return repeatedEffect(fault, 'the service');
  if (last === fault && later.length > 0 && !isSuccess(outcome.observations[0]!.responses.A))
    return {
      name: 'unknown outcome treated as failure',
      explanation: `The write to ${dataOf(fault)} took effect, but the service saw an error, and went on to change ${dataOf(later[0]!)}.`,
      remedy:
        'Make all the changes in one transaction, or check whether the call took effect before undoing anything.',
    };
  const isRedone = (step: Step) =>
    later.some(({ pattern, result }) => pattern === step.pattern && !result?.error);
  const failed = last === fault ? undefined : transactionOf(fault, steps).find(isWrite);
  const begin = steps.indexOf(transactionOf(fault, steps)[0]!);
  const stray = done.find(
    (step) => step.isOutsideTransaction && step.to === fault.to && steps.indexOf(step) > begin,
  );
  if (stray !== undefined && failed?.transaction !== undefined)
    return {
      name: 'write outside the transaction',
      explanation: `The write to ${dataOf(stray)} took effect, but the transaction around it was rolled back, with its write to ${dataOf(failed)}.`,
      remedy:
        'Pass the transaction to that write, so that it does not take another connection from the pool.',
    };
  if (failed !== undefined && isRedone(failed) && isRedone(last))
    return {
      name: 'retry without idempotency',
      explanation: `The write to ${dataOf(failed)} failed, so the service repeated its work, including the write to ${dataOf(last)} that had already taken effect.`,
      remedy: 'Make both writes in one transaction, or give the first an idempotency key.',
    };
  const dequeue = done.findLast((step) => step.actor === 'bg' && isDequeue(step));
  if (dequeue !== undefined && failed !== undefined && !isRedone(failed))
    return {
      name: 'lost background work',
      explanation: `The worker removed the job from ${dataOf(dequeue)} before it had done the work, so nothing repeated the interrupted call.`,
      remedy: 'Remove or acknowledge a job only after it has finished, and make the job idempotent.',
    };
  if (isOnlyRetry && last === fault) return repeatedEffect(fault, 'the retry');
  if (isOnlyRetry && (failed === undefined || isRedone(failed))) return undefined;
  const missing = missingEffect(
    fault,
    steps,
    outcome,
    mismatches.find(({ order }) => order === 'A'),
    done,
  );
  if (missing === undefined) return undefined;
  const first = done.find(({ to }) => to !== missing.to) ?? last;
  if (first.to !== missing.to)
    return {
      name: 'dual write',
      explanation: `The call to ${first.to} took effect, but the change of ${missing.data} did not, and no transaction spans both.`,
      remedy:
        'Record the intent in the database first, as in an outbox, and let a job repeat the other call with an idempotency key until it succeeds.',
    };
  const kept = [...new Set(done.map(dataOf))].slice(0, 3);
  const explanation = `The ${kept.length > 1 ? 'writes' : 'write'} to ${kept.join(' and ')} took effect, but the ${kept.includes(missing.data) ? 'next ' : ''}write to ${missing.data} did not.`;
  const isInFiles = last.to === DISK && !isSqlite(last);
  // A rename cannot make several removals or renames atomic.
  if (isInFiles && (/^(remove|rename) /.test(last.text) || fault.text.startsWith('remove ')))
    return undefined;
  if (isInFiles)
    return {
      name: 'non-atomic file write',
      explanation:
        dataOf(last) === missing.data
          ? `A was interrupted while it wrote ${missing.data} in place, which left the file incomplete.`
          : explanation,
      remedy: 'Write to a temporary name, and rename it into place as the last step.',
    };
  if (fault.isLate)
    return {
      name: 'lost background work',
      explanation,
      remedy: 'Store the job together with the first write, and retry it until it has finished.',
    };
  const remedy =
    isSql(last) || last.to === DISK
      ? 'Make these writes in one transaction.'
      : 'Make these writes in one transaction, script or command.';
  return { name: 'writes without a transaction', explanation, remedy };
}

/** Whether the retry has failed before it sent or stored anything, although it succeeds in every serial run. `earlier` are the writes before the fault. */
function isBlockedByMemory(
  { observations: [first, retry], calls, unread }: TrialOutcome,
  references: readonly Reference[],
  earlier: readonly Step[],
): boolean {
  return (
    retry !== undefined &&
    earlier.length + unread.length === 0 &&
    !calls.some(({ disturbance, hasExited }) => disturbance === 'kill' || hasExited) &&
    !isSuccess(retry.responses.A) &&
    references.every(({ observations }) => isSuccess(observations[1]?.responses.A)) &&
    Object.keys({ ...first!.tables, ...retry.tables }).length === 0 &&
    JSON.stringify(first!.requests) === JSON.stringify(retry.requests)
  );
}

function repeatedEffect(fault: Step, repeater: string): Diagnosis {
  return {
    name: 'retry without idempotency',
    explanation: `The call to ${fault.to} took effect although its response was lost, so ${repeater} found it done or did it again.`,
    remedy:
      'Give the operation an idempotency key, so that a repetition returns the first result without a second effect.',
  };
}

/** The write that the fault has prevented: the interrupted one, or else one whose effect only a complete run has. */
function missingEffect(
  fault: Step,
  steps: readonly Step[],
  { databases }: TrialOutcome,
  complete: Match['mismatches'][number] | undefined,
  done: readonly Step[],
): { readonly to: string; readonly data: string } | undefined {
  const write = done.includes(fault) ? undefined : transactionOf(fault, steps).find(isWrite);
  if (write !== undefined) return { to: write.to, data: dataOf(write) };
  for (const { path, isVisible, isAfterRetry } of complete?.differences ?? []) {
    const [, host, table] = /^([^.]+)\.([^[]+)/.exec(path) ?? [];
    if (isAfterRetry || host === undefined) continue;
    if (host === 'requests') return { to: table!, data: table! };
    if (isVisible) continue;
    const isInFile = isFileTable(path) || table!.includes('/') || !databases.includes(host);
    return { to: isInFile ? DISK : host, data: `\`${table!.replace(/^files\//, '')}\`` };
  }
  return undefined;
}
