// What a campaign stores of a run, besides its line in the index.
import { utimesSync } from 'node:fs';
import { hasNonFlagSettings, type TestSpec } from '../../core/spec/test-spec.ts';
import type { Store } from '../../store/store.ts';
import { withStoreErrors } from '../../store/store-error.ts';
import type { Chunk, RunReport } from '../executor/chunk.ts';

/** Stores a failing run and returns its ID. Returns undefined if the run's index line is enough to reproduce it. */
export function keepRun(
  store: Store,
  { line, whole, logs }: RunReport,
  { spec }: Chunk,
  isDrawn: boolean,
): string | undefined {
  const changed = hasNonFlagSettings(spec);
  if (whole !== undefined)
    return store.keep(whole.outcome, whole.history, {
      trial: changed ? line.trial : undefined,
      logs: whole.logs,
    });
  // A drawn run may depend on earlier runs.
  if (line.isHang || (isDrawn && typeof line.valid !== 'boolean'))
    return store.keepSpec(
      { ...spec, seed: line.seed },
      logs,
      line.valid === 'unknown'
        ? (line.causes?.[0]?.summary ?? line.kinds?.[0]?.replace('unknown: ', ''))
        : undefined,
    );
  // Store the spec of a crashed steered run, because its seed alone does not reproduce it.
  return changed && line.valid === 'crashed' ? store.keepSpec(spec, logs) : undefined;
}

/** Stores only a spec, under the campaign's start time, so that a failure stays the newest run, which `momus show` shows by default. */
export function keepSpecOnly(store: Store, spec: TestSpec, reason: string, startedAt: string): string {
  const run = store.keepSpec(spec, {}, reason);
  const began = new Date(startedAt);
  withStoreErrors(store.folder, () => utimesSync(store.folderOf(run), began, began));
  return run;
}
