import type { DataChange } from '../file-bytes.ts';
import type { DataEntry } from './dirty-file.ts';

const MAX_WRITES = 64;
const MAX_LENGTH = 2 ** 20;

/** Remembers the latest durable writes of a disk, so that `stale` corruption can revert them. */
export class RecentWrites<File> {
  private readonly writes: { file: File | null; readonly change: DataChange }[] = [];

  add(file: File, entries: readonly DataEntry[]): void {
    for (const { change } of entries.slice(-MAX_WRITES)) {
      if (change.length === 0 || change.length > MAX_LENGTH) continue;
      if (this.writes.push({ file, change }) > MAX_WRITES) this.writes.shift();
    }
  }

  of(file: File): DataChange[] {
    return this.writes.filter((write) => write.file === file).map(({ change }) => change);
  }

  forget(files: readonly File[]): void {
    for (const write of this.writes) if (files.includes(write.file!)) write.file = null;
  }
}
