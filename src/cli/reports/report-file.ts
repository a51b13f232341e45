import { UsageError } from '../../core/errors/usage-error.ts';

/** The path for a report: the value of `--report`, or `otherwise` if it has none. */
export function reportFile(flag: string | true, otherwise: string): string {
  if (flag === true) return otherwise;
  // `--report history.jsonl` must not write over a history.
  if (!/\.html?$/i.test(flag))
    throw new UsageError(`--report: ${flag} is not an HTML file; give it a name that ends in .html`);
  return flag;
}

/** Runs an action that writes a file for `flag`. Turns any error into a `UsageError` that names both. */
export function writing(flag: string, file: string, action: () => void): void {
  try {
    action();
  } catch (cause) {
    throw new UsageError(`${flag}: can't write ${file}: ${(cause as Error).message}`, { cause });
  }
}
