import { join } from 'node:path';
import * as z from 'zod';
import { newerVersionError, versionOf } from '../../histories/stored-version.ts';
import { UsageError } from '../core/errors/usage-error.ts';
import type { SiteOrigin } from '../core/world/sites.ts';
import { writeAtomically } from './atomic-write.ts';
import { makeFolders } from './make-folders.ts';
import { textIn } from './plain-file.ts';
import { withStoreErrors } from './store-error.ts';

/** A fault site's statistics, which persist across campaigns. */
export interface StoredSite {
  /** The number of trials, by kind of fault. */
  readonly trials: Readonly<Record<string, number>>;
  /** The number of runs that have reached it. */
  readonly runs: number;
  /** The number of consecutive campaigns that have not reached the site. */
  readonly idle: number;
  readonly origin?: SiteOrigin | undefined;
}

const count = z.int().min(0);
const origin = z.object({ line: z.string(), isDependency: z.boolean() }).optional();
const schema = z.object({
  sites: z.record(
    z.string(),
    z.object({ trials: z.record(z.string(), count), runs: count.default(1), idle: count, origin }),
  ),
});

/** The table of one system's fault sites on disk: `sites/NAME.json` in the store. */
export class SiteFile {
  readonly path: string;
  private readonly store: string;

  constructor(store: string, name: string) {
    this.store = store;
    this.path = join(store, 'sites', `${name}.json`);
  }

  /** The sites by name. Throws a `UsageError` if the file is damaged or from a newer release. */
  read(): Readonly<Record<string, StoredSite>> {
    const text = textIn(this.path);
    if (text === undefined) return {};
    const data = parseJson(text);
    const sites = schema.safeParse(data).data?.sites;
    const problem =
      newerVersionError('campaign', data) ??
      (sites === undefined ? 'it is not a table of fault sites' : undefined);
    if (problem !== undefined)
      throw new UsageError(`${this.path}: ${problem}; delete it to start a new table`);
    return sites!;
  }

  write(sites: Readonly<Record<string, StoredSite>>): void {
    withStoreErrors(this.store, () => {
      makeFolders(join(this.store, 'sites'));
      writeAtomically(this.path, `${JSON.stringify({ ...versionOf('campaign'), sites }, null, 1)}\n`);
    });
  }
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text.replace(/^\uFEFF/, ''));
  } catch {
    return {};
  }
}
