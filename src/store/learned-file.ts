import { dirname, join } from 'node:path';
import type * as z from 'zod';
import { newerVersionError, versionOf } from '../../histories/stored-version.ts';
import { UsageError } from '../core/errors/usage-error.ts';
import { renameWithRetries, writeAtomically } from './atomic-write.ts';
import { makeFolders } from './make-folders.ts';
import { parseJson, textIn } from './plain-file.ts';
import { withStoreErrors } from './store-error.ts';

/** The directory in a store whose files carry over from one campaign to the next. */
export const LEARNED = 'learned';

/** A JSON file in that directory. */
export class LearnedFile<Data extends object> {
  readonly path: string;
  private readonly store: string;
  private readonly schema: z.ZodType<Data>;

  /** `name` is a relative path without the extension. */
  constructor(store: string, name: string, schema: z.ZodType<Data>) {
    this.store = store;
    this.schema = schema;
    this.path = join(store, LEARNED, `${name}.json`);
  }

  /** Returns undefined if the file is missing. Throws a `UsageError` if it is from a newer release, or if it is damaged, which also sets it aside. */
  read(path = this.path): Data | undefined {
    const text = textIn(path);
    if (text === undefined) return undefined;
    const json = parseJson(text);
    const { data } = this.schema.safeParse(json);
    const tooNew = newerVersionError('campaign', json);
    if (tooNew) throw new UsageError(`${path}: ${tooNew}; delete it, and a campaign will write it again`);
    if (data === undefined) {
      // A job that restores this directory from its cache would otherwise fail every night.
      withStoreErrors(this.store, () => renameWithRetries(path, `${path}.damaged`));
      throw new UsageError(
        `${path}: the file is damaged, and was renamed; run the command again to continue without it`,
      );
    }
    return data;
  }

  write(data: Data): void {
    withStoreErrors(this.store, () => {
      makeFolders(dirname(this.path));
      writeAtomically(this.path, `${JSON.stringify({ ...versionOf('campaign'), ...data })}\n`);
    });
  }
}
