import { UsageError } from '../../core/errors/usage-error.ts';

/** Where a report is to be written: where `--report` says, or else `otherwise`. */
export function reportFile(flag: string | true, otherwise: string): string {
  if (flag === true) return otherwise;
  // `--report history.jsonl` must not write over a history.
  if (!/\.html?$/i.test(flag))
    throw new UsageError(`--report: ${flag} is not an HTML file; give it a name that ends in .html`);
  return flag;
}

/** Does what writes a file that `flag` asks for; throws a `UsageError` that names both where that can't be. */
export function writing(flag: string, file: string, action: () => void): void {
  try {
    action();
  } catch (cause) {
    throw new UsageError(`${flag}: can't write ${file}: ${(cause as Error).message}`, { cause });
  }
}
