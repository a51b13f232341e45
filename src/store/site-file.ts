import { join } from 'node:path';
import * as z from 'zod';
import type { SiteOrigin } from '../core/world/sites.ts';
import { LearnedFile } from './learned-file.ts';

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

/** The table of one system's fault sites on disk: `learned/sites/NAME.json` in the store. */
export class SiteFile {
  private readonly file: LearnedFile<{ readonly sites: Readonly<Record<string, StoredSite>> }>;
  /** The path in releases up to 0.9.0. */
  private readonly formerPath: string;

  constructor(store: string, name: string) {
    this.file = new LearnedFile(store, join('sites', name), schema);
    this.formerPath = join(store, 'sites', `${name}.json`);
  }

  get path(): string {
    return this.file.path;
  }

  /** The sites by name. Throws a `UsageError` if the file is damaged or from a newer release. */
  read(): Readonly<Record<string, StoredSite>> {
    return (this.file.read() ?? this.file.read(this.formerPath))?.sites ?? {};
  }

  write(sites: Readonly<Record<string, StoredSite>>): void {
    this.file.write({ sites });
  }
}
