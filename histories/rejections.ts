import type { Op, Rejection } from './op.ts';

/**
 * Error codes that mean that the register did not hold the expected value. `precondition-failed` is
 * Maelstrom's.
 */
export const MISMATCH = ['mismatch', 'cas-mismatch', 'precondition-failed'];

/**
 * The errors that the contracts of the built-in workloads define. Histories of other tools use them without a declaration.
 * A client's own error names do not belong here: the client declares their meaning with `rejection`.
 */
export const STANDARD_ERRORS: ReadonlyMap<string, Rejection> = new Map([
  ...MISMATCH.map((error) => [error, 'condition'] as const),
  ['insufficient', 'condition'],
  ['empty', 'condition'],
  ['held', 'contention'],
  ['fenced', 'decision'],
  ['lease-over', 'decision'],
  ['not-held', 'decision'],
  ['aborted', 'decision'],
]);

/** A completion, as a client returns it or as a history records it. */
export type Completed = Pick<Op, 'type' | 'error' | 'marks'> & { readonly rejection?: Rejection | undefined };

/** Why a working system has rejected an operation. Undefined for a success, and for an error that shows an outage. */
export function rejectionOf({ type, error = '', marks, rejection }: Completed): Rejection | undefined {
  return type === 'fail' ? (rejection ?? marks?.rejection ?? STANDARD_ERRORS.get(error)) : undefined;
}

/** Whether an operation succeeded, or was rejected in a way that shows a working system, such as a `cas` mismatch. */
export function isAnswer(completion: Completed): boolean {
  return completion.type === 'ok' || rejectionOf(completion) !== undefined;
}

/** Whether a value names a kind of rejection. */
export function isRejectionKind(value: unknown): value is Rejection {
  return value === 'condition' || value === 'contention' || value === 'decision';
}

/** The valid values of `rejection`, for error messages. */
export const REJECTION_KINDS = '"condition", "contention" or "decision"';
