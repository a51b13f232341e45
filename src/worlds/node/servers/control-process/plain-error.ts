import { types } from 'node:util';
import type { PlainError } from './protocol.ts';

/** Maximum length of the `cause` chain that is kept. */
const MAX_CAUSES = 3;

/** Converts anything thrown to plain data, which can cross into another realm. */
export function plainError(error: unknown, causes = MAX_CAUSES): PlainError {
  if (!types.isNativeError(error)) return { name: 'Error', message: String(error), stack: '' };
  const { name, message, stack = '', cause } = error;
  const plain = { name, message: String(message), stack: String(stack) };
  return cause === undefined || causes === 0 ? plain : { ...plain, cause: plainError(cause, causes - 1) };
}
