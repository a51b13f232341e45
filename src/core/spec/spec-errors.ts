import { UsageError } from '../errors/usage-error.ts';
import { didYouMean } from '../text/did-you-mean.ts';
import { inQuotes } from '../text/in-quotes.ts';
import { own } from '../world/own.ts';
import type { DataPath } from './file/yaml-file.ts';

/** Collects the mistakes in a spec, so that a user sees all of them at once. */
export class SpecErrors {
  private readonly lines: string[] = [];
  /** The first error that was caught. */
  private cause: UsageError | undefined;
  private readonly locate: (path: DataPath) => string | undefined;

  /** `locate` returns the file location of a setting, or undefined if it did not come from a file. */
  constructor(locate: (path: DataPath) => string | undefined) {
    this.locate = locate;
  }

  get none(): boolean {
    return this.lines.length === 0;
  }

  /** Records a mistake in the setting at `path`. */
  add(path: DataPath, message: string): void {
    const where = this.locate(path);
    this.lines.push(where === undefined ? message : `${where}: ${message}`);
  }

  /** Looks up a name, and records a mistake if it is unknown. */
  named<T>(what: string, name: string, table: Readonly<Record<string, T>>, path: DataPath): T | undefined {
    const found = own(table, name);
    if (found !== undefined) return found;
    const names = Object.keys(table);
    const choices = names.length === 0 ? 'there is none' : `choose from ${names.join(', ')}`;
    this.add(path, `unknown ${what} ${inQuotes(name)}${didYouMean(name, names)}; ${choices}`);
    return undefined;
  }

  /** Returns the result of `make`. If it throws a `UsageError`, records that as a mistake and returns undefined. */
  attempt<T>(path: DataPath, make: () => T): T | undefined {
    try {
      return make();
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      this.add(path, error.message);
      this.cause ??= error;
      return undefined;
    }
  }

  /** Throws all mistakes as one `UsageError`. */
  throwAll(): never {
    throw new UsageError(this.lines, { cause: this.cause });
  }
}
