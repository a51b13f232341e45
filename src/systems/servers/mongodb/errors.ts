import type { Document } from './bson.ts';

/** Error codes that the client acts on, by their names in MongoDB's manual. */
export const CODES = {
  AlreadyInitialized: 23,
  IndexNotFound: 27,
  NamespaceExists: 48,
  NoSuchTransaction: 251,
  DuplicateKey: 11000,
} as const;

/**
 * Errors caused by failover, shutdown or the network between servers. After these errors, drivers select a server again
 * and retry.
 */
const RETRYABLE: Readonly<Record<number, string>> = {
  6: 'HostUnreachable',
  7: 'HostNotFound',
  89: 'NetworkTimeout',
  91: 'ShutdownInProgress',
  133: 'FailedToSatisfyReadPreference',
  134: 'ReadConcernMajorityNotAvailableYet',
  189: 'PrimarySteppedDown',
  262: 'ExceededTimeLimit',
  9001: 'SocketException',
  10107: 'NotWritablePrimary',
  11600: 'InterruptedAtShutdown',
  11602: 'InterruptedDueToReplStateChange',
  13435: 'NotPrimaryNoSecondaryOk',
  13436: 'NotPrimaryOrSecondary',
};

/** An error in a server's reply. */
export class MongoError extends Error {
  readonly code: number;
  /** The name under which the history records the error. */
  readonly codeName: string;
  readonly labels: readonly string[];
  /** Whether the write concern was not met. The command's effect may then survive or be rolled back. */
  readonly isWriteConcernError: boolean;

  constructor({ code, codeName, errmsg }: Document, labels: readonly string[], isWriteConcernError: boolean) {
    const number = Number(code ?? 0);
    const name = typeof codeName === 'string' ? codeName : (RETRYABLE[number] ?? `error-${number}`);
    super(`${name}: ${String(errmsg)}`);
    this.code = number;
    this.codeName = name;
    this.labels = labels;
    this.isWriteConcernError = isWriteConcernError;
  }
}

/** The error in a reply, or null. A write concern error takes precedence, because it makes any other result uncertain. */
export function errorIn(reply: Document): MongoError | null {
  const labels = (reply.errorLabels ?? []) as readonly string[];
  if (reply.writeConcernError !== undefined)
    return new MongoError(reply.writeConcernError as Document, labels, true);
  if (Number(reply.ok) !== 1) return new MongoError(reply, labels, false);
  const [writeError] = (reply.writeErrors ?? []) as readonly Document[];
  return writeError === undefined ? null : new MongoError(writeError, labels, false);
}

/** Whether `error` is a server error with this code. Write concern errors never match. */
export function hasCode(error: unknown, code: number): boolean {
  return error instanceof MongoError && error.code === code && !error.isWriteConcernError;
}

/** Whether a write may be retried after this error. Anything but a `MongoError` is a network error, and is retryable. */
export function isRetryable(error: unknown): boolean {
  if (!(error instanceof MongoError)) return true;
  return RETRYABLE[error.code] !== undefined || error.labels.includes('RetryableWriteError');
}

/** Whether the server has labelled the error as transient, so that the whole transaction may be retried. */
export function isTransient(error: unknown): boolean {
  return error instanceof MongoError && error.labels.includes('TransientTransactionError');
}

/** Whether an error of `commitTransaction` proves that the transaction never commits. */
export function provesAbort(error: unknown): boolean {
  return hasCode(error, CODES.NoSuchTransaction) && isTransient(error);
}

/** Returns a rejection handler that ignores one error code. */
export function ignoring(code: number): (error: unknown) => void {
  return (error) => {
    if (!hasCode(error, code)) throw error;
  };
}
