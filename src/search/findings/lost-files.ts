import type { History } from '../../../histories/history.ts';
import { NEMESIS } from '../../../histories/op.ts';
import { destroys } from '../../core/faults/kinds.ts';
import { LATE_LOSS } from '../../core/faults/storage/disk-event.ts';
import type { PowerLoss } from '../../core/faults/unsynced-changes.ts';
import { lastEventOf } from './fault-names.ts';

// These patterns are part of the IDs of findings, which users commit. Do not change them.

/** Runs that lose more files than this share one cause, since every set of files would need its own reduction. */
const MAX_LISTED = 2;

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

/** A file's name without its directory, sequence numbers and random parts: `wal/0000-00a1.wal` becomes `#.wal`. */
export function filePattern(file: string): string {
  return file
    .slice(file.lastIndexOf('/') + 1)
    .replace(/[a-z\d]+/gi, (word) => (/\d|^[a-f]{8,}$/i.test(word) ? '#' : word))
    .replace(/#[#._-]*#/g, '#');
}

/** Returns the file patterns as they enter a cause's ID. More than `MAX_LISTED` patterns collapse into one label. */
export function identifyingFiles(patterns: readonly string[]): string[] {
  return patterns.length > MAX_LISTED ? ['several files'] : patterns.map(unsynced);
}

/** Formats a lost file for a finding's `needs`. */
export function unsynced(pattern: string): string {
  return `unsynced ${pattern}`;
}
