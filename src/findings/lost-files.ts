import type { History } from '../../histories/history.ts';
import { NEMESIS } from '../../histories/op.ts';
import { destroys } from '../core/faults/kinds.ts';
import { LATE_LOSS } from '../core/faults/storage/disk-event.ts';
import type { PowerLoss } from '../core/faults/unsynced-changes.ts';
import { lastEventOf } from './fault-names.ts';

/** The paths of the files that lost unsynced changes before the last of these events, or in the whole run if there is no event. */
export function lostFilesBefore(events: readonly number[], history: History): string[] {
  const last = lastEventOf(events, history);
  const paths = new Set<string>();
  for (let i = 0; i < (last < 0 ? history.length : last); i++) {
    const f = history.fName(i);
    if (f !== LATE_LOSS && (!destroys(f, 'unsynced') || history.process[i] !== NEMESIS)) continue;
    // A host with containers has a result for each disk.
    for (const { lost = [] } of [history.value(i) ?? {}].flat() as Partial<PowerLoss>[])
      for (const { file } of lost) paths.add(file);
  }
  return [...paths];
}
