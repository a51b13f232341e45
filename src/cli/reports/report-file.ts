import { UsageError } from '../../core/errors/usage-error.ts';

/** Returns the path for a report: the value of `--report`, or `defaultFile` if the flag has no value. */
export function reportFile(flag: string | true, defaultFile: string): string {
  if (flag === true) return defaultFile;
  // Require an HTML name, so that `--report history.jsonl` cannot overwrite a history.
  if (!/\.html?$/i.test(flag))
    throw new UsageError(`--report: ${flag} is not an HTML file; give it a name that ends in .html`);
  return flag;
}

/** Runs an action that writes a file for `flag`. Turns any error into a `UsageError` that names the flag and the file. */
export function withWriteErrors<T>(flag: string, file: string, action: () => T): T {
  try {
    return action();
  } catch (cause) {
    throw new UsageError(`${flag}: can't write ${file}: ${(cause as Error).message}`, { cause });
  }
}
