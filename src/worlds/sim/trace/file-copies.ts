import type { DiskEvent } from '../../../core/faults/storage/disk-event.ts';
import type { FileCopy } from '../../../core/world/data-trail.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { MachineDisk } from '../machine.ts';

type Range = readonly [from: number, to: number];

interface Tracked {
  copy: FileCopy;
  readonly ranges: Range[];
  /** The file's name before its rename, until another file takes that name. */
  formerName?: string | undefined;
  /** Whether its bytes and its name were both seen to be durable. */
  isDurable?: boolean;
  /** The durable copy that its rename replaced, which returns if a fault undoes the rename. */
  replaced?: Tracked | undefined;
  restoredAt?: Nanos;
}

/** Tracks the byte ranges that hold copies of a value on one disk, through syncs, renames and faults, until the copies are gone. */
export class FileCopies {
  private live: Tracked[] = [];
  private readonly report: (copy: FileCopy) => void;

  /** `report` receives a copy whenever it changes. */
  constructor(report: (copy: FileCopy) => void) {
    this.report = report;
  }

  /** Whether a file is known to contain the value now. */
  get hasMatch(): boolean {
    return this.live.some(({ copy }) => copy.isMatch);
  }

  /** Starts tracking a range. Unconfirmed ranges, which might hold the value, are merged into one copy per file. */
  add(copy: FileCopy, range: Range): void {
    const mergeable = this.live.find(
      (tracked) => !tracked.copy.isMatch && currentName(tracked.copy) === copy.file && isUnsynced(tracked),
    );
    if (!copy.isMatch && mergeable !== undefined) {
      mergeable.ranges.push(range);
      return;
    }
    this.live.push({ copy, ranges: [range] });
    this.report(copy);
  }

  observe(event: DiskEvent, disk: MachineDisk, time: Nanos): void {
    if (this.live.length === 0) return;
    const inFile = (file: string) => this.live.filter(({ copy }) => currentName(copy) === file);
    const end = (removed: readonly Tracked[], how: NonNullable<FileCopy['gone']>['how']) => {
      for (const tracked of removed) this.change(tracked, { gone: { time, how } });
      this.live = this.live.filter((tracked) => !removed.includes(tracked));
    };
    if (event.call === 'create' || event.call === 'write')
      for (const tracked of this.live) if (tracked.formerName === event.file) tracked.formerName = undefined;
    switch (event.call) {
      case 'write': {
        const written: Range = [event.at, event.at + event.bytes.length];
        const covers = ([from, to]: Range) => written[0] <= from && to <= written[1];
        end(
          inFile(event.file).filter(({ ranges }) => ranges.every(covers)),
          'overwritten',
        );
        break;
      }
      case 'truncate':
        end(
          inFile(event.file).filter(({ ranges }) => ranges.every(([, to]) => to > event.size)),
          'truncated',
        );
        break;
      case 'remove':
        end(inFile(event.file), 'removed');
        break;
      case 'rename': {
        if (event.to === event.file) break;
        const replaced = inFile(event.to).find(({ copy, isDurable }) => copy.isMatch && isDurable);
        end(inFile(event.to), 'replaced');
        for (const tracked of inFile(event.file)) {
          Object.assign(tracked, { formerName: event.file, isDurable: false, replaced });
          this.change(tracked, { renamed: { time, to: event.to } });
        }
        break;
      }
      case 'synced':
        if (!event.failed) this.noteSynced(disk, time);
        else
          for (const tracked of inFile(event.file).filter(isUnsynced))
            this.change(tracked, { syncFailed: time });
        break;
      case 'lost': {
        // A fault that undoes a rename may report either name. An event without ranges means that the whole file is lost.
        const lost = this.live.filter(
          ({ copy, formerName, ranges, restoredAt }) =>
            restoredAt !== time &&
            (formerName === event.file || currentName(copy) === event.file) &&
            (event.ranges.length === 0 || overlap(ranges, event.ranges)),
        );
        end(lost, 'lost');
        const restored = lost.find(({ replaced }) => replaced !== undefined)?.replaced;
        if (restored !== undefined && event.ranges.length === 0) {
          // A fault reports both names of a rename, and the second report must not end the restored copy.
          restored.restoredAt = time;
          this.live.push(restored);
          this.change(restored, { gone: undefined });
        }
        break;
      }
    }
  }

  /** Asks the disk which copies are now durable, since a sync may also cover other files. */
  private noteSynced(disk: MachineDisk, time: Nanos): void {
    const pending = this.live.filter(({ isDurable }) => !isDurable);
    if (pending.length === 0) return;
    const unsynced = disk.unsyncedData();
    for (const tracked of pending) {
      const changes = unsynced.find(({ file }) => file === currentName(tracked.copy));
      if (isUnsynced(tracked) && !overlap(tracked.ranges, changes?.ranges ?? []))
        this.change(tracked, { synced: time });
      if (changes === undefined)
        Object.assign(tracked, { isDurable: true, formerName: undefined, replaced: undefined });
    }
  }

  private change(tracked: Tracked, change: Partial<FileCopy>): void {
    tracked.copy = { ...tracked.copy, ...change };
    this.report(tracked.copy);
  }
}

function isUnsynced({ copy }: Tracked): boolean {
  return copy.synced === undefined && copy.syncFailed === undefined;
}

function currentName({ file, renamed }: FileCopy): string {
  return renamed?.to ?? file;
}

function overlap(ranges: readonly Range[], others: readonly Range[]): boolean {
  return ranges.some(([from, to]) => others.some(([begin, end]) => from < end && begin < to));
}
