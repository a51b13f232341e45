import type { History } from '../../histories/history.ts';
import { NEMESIS } from '../../histories/op.ts';
import { destroys } from '../core/faults/kinds.ts';
import { LATE_LOSS } from '../core/faults/storage/disk-event.ts';
import type { PowerLoss } from '../core/faults/unsynced-changes.ts';
import { lastEventOf } from './fault-names.ts';

/** The patterns of the files that lost unsynced changes before the last of these events, or in the whole run if there is no event. */
export function lostFilesBefore(events: readonly number[], history: History): string[] {
  const last = lastEventOf(events, history);
  const patterns = new Set<string>();
  for (let i = 0; i < (last < 0 ? history.length : last); i++) {
    const f = history.fName(i);
    if (f !== LATE_LOSS && (!destroys(f, 'unsynced') || history.process[i] !== NEMESIS)) continue;
    const { lost = [] } = (history.value(i) ?? {}) as Partial<PowerLoss>;
    for (const { file } of lost) patterns.add(filePattern(file));
  }
  return [...patterns].sort();
}

/** A file's name without its directory, sequence numbers and random parts: `wal/0000-00a1.wal` becomes `#.wal`. `formerId` depends on the result. */
export function filePattern(file: string): string {
  return file
    .slice(file.lastIndexOf('/') + 1)
    .replace(/[a-z\d]+/gi, (word) => (/\d|^[a-f]{8,}$/i.test(word) ? '#' : word))
    .replace(/#[#._-]*#/g, '#');
}
