import { join } from 'node:path';
import * as z from 'zod';
import { writeAtomically } from './atomic-write.ts';
import { makeFolders } from './make-folders.ts';
import { textIn } from './plain-file.ts';
import { withStoreErrors } from './store-error.ts';

const schema = z.object({ failover: z.number().positive().optional() });

/** The time in ns, if the probe has seen a failover. */
type ProbeResult = z.infer<typeof schema>;

/** Caches the result of one failover probe for later campaigns: `failover/KEY.json` in the store. */
export class FailoverFile {
  private readonly store: string;
  private readonly path: string;

  constructor(store: string, key: string) {
    this.store = store;
    this.path = join(store, 'failover', `${key}.json`);
  }

  /** Returns undefined if the file is missing or damaged. */
  read(): ProbeResult | undefined {
    try {
      return schema.parse(JSON.parse(textIn(this.path) ?? ''));
    } catch {
      return undefined;
    }
  }

  write(result: ProbeResult): void {
    withStoreErrors(this.store, () => {
      makeFolders(join(this.store, 'failover'));
      writeAtomically(this.path, `${JSON.stringify(result)}\n`);
    });
  }
}
