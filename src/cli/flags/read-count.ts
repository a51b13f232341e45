import { UsageError } from '../../core/errors/usage-error.ts';
import { inQuotes } from '../../core/text/in-quotes.ts';

/** Parses an integer from 1 to `max`, for flags that are not spec settings. Throws a `UsageError` that starts with `flag`. */
export function readCount(text: string, flag: string, max = Number.MAX_SAFE_INTEGER): number {
  const n = Number(text);
  if (n > max) throw new UsageError(`${flag}: ${inQuotes(text)} exceeds the maximum of ${max}`);
  if (!Number.isSafeInteger(n) || n < 1)
    throw new UsageError(`${flag}: ${inQuotes(text)} is not a positive integer`);
  return n;
}
