import { isInternalError } from '../../../histories/internal-errors.ts';
import type { Rejection } from '../../../histories/op.ts';
import type { Completion } from '../world/client.ts';

/** An error that a client library may throw, and its meaning for the outcome of the operation. */
export interface KnownError {
  /** The error's code, or a part of its message. */
  readonly match: string | RegExp;
  /** The name under which the history records the error. */
  readonly name: string;
  /** Whether the operation definitely had no effect (`fail` rather than `info`). */
  readonly definite: boolean;
  /** For a definite error that a working system gives: why it rejects the operation. See `Completion`. */
  readonly rejection?: Rejection;
}

/** Known errors of sockets and Node's `fetch`, for `failedBy`. List a system's own errors before them. */
export const CONNECTION_ERRORS: readonly KnownError[] = [
  { match: 'ECONNREFUSED', name: 'connection-refused', definite: true },
  { match: 'UND_ERR_CONNECT_TIMEOUT', name: 'connect-timeout', definite: true },
  { match: 'ECONNRESET', name: 'connection-reset', definite: false },
  { match: 'EPIPE', name: 'connection-reset', definite: false },
  { match: 'UND_ERR_SOCKET', name: 'connection-reset', definite: false },
  { match: 'ETIMEDOUT', name: 'connection-timeout', definite: false },
  { match: 'EHOSTUNREACH', name: 'unreachable', definite: false },
  { match: 'ENETUNREACH', name: 'unreachable', definite: false },
];

/**
 * Converts a thrown error to a completion, using the first table entry that matches the error or one of its
 * causes. An unrecognized error gives `info`. A read-only operation always gives `fail`, since it has no
 * effect. With `exactCodes`, a `match` of one word must be the error's whole code or message, so that `503` does not
 * match "wrong last sequence: 1503".
 */
export function failedBy(
  error: unknown,
  table: readonly KnownError[],
  { reads = false, exactCodes = false }: { readonly reads?: boolean; readonly exactCodes?: boolean } = {},
): Completion {
  const chain = [...errorChain(error)];
  const entry = table.find(({ match }) => chain.some((inner) => matches(inner, match, exactCodes)));
  const type = reads || entry?.definite === true ? 'fail' : 'info';
  const text = entry?.name ?? chain.map(({ message }) => message).join(': ');
  return { type, error: text, ...(entry?.rejection && { rejection: entry.rejection }) };
}

/** Returns `CODE: message` if an error or one of its causes means corruption or an internal failure of a server, such as PostgreSQL's class XX. */
export function internalErrorIn(error: unknown): string | undefined {
  const texts = [...errorChain(error)].map(({ code, message }) =>
    code === '' ? message : `${code}: ${message}`,
  );
  return texts.find(isInternalError);
}

interface PlainError {
  readonly code: string;
  readonly message: string;
}

function* errorChain(error: unknown): Generator<PlainError> {
  if (typeof error !== 'object' || error === null) return yield { code: '', message: String(error) };
  const { code, message, cause, errors } = error as Record<string, unknown>;
  yield { code: String(code ?? ''), message: String(message ?? error) };
  if (cause !== undefined) yield* errorChain(cause);
  if (Array.isArray(errors)) for (const inner of errors) yield* errorChain(inner);
}

function matches({ code, message }: PlainError, match: string | RegExp, exactCodes: boolean): boolean {
  if (typeof match !== 'string') return match.test(code) || match.test(message);
  if (code === match || message === match) return true;
  return !(exactCodes && /^\w+$/.test(match)) && message.includes(match);
}
