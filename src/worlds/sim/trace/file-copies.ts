import type { DiskEvent } from '../../../core/faults/storage/disk-event.ts';
import type { FileCopy } from '../../../core/world/data-trail.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { MachineDisk } from '../machine.ts';

type Range = readonly [from: number, to: number];

interface Tracked {
  copy: FileCopy;
  readonly ranges: Range[];
}

/** Tracks the byte ranges that hold copies of a value on one disk, through syncs, renames and faults, until the copies are gone. */
export class FileCopies {
  private live: Tracked[] = [];
  private readonly report: (copy: FileCopy) => void;

  /** `report` receives a copy whenever it changes. */
  constructor(report: (copy: FileCopy) => void) {
    this.report = report;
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
      case 'rename':
        if (event.to === event.file) break;
        end(inFile(event.to), 'replaced');
        for (const tracked of inFile(event.file)) this.change(tracked, { renamed: { time, to: event.to } });
        break;
      case 'synced':
        if (!event.failed) this.noteSynced(disk, time);
        else
          for (const tracked of inFile(event.file).filter(isUnsynced))
            this.change(tracked, { syncFailed: time });
        break;
      case 'lost': {
        // A fault that undoes a rename may report either name. An event without ranges means that the whole file is lost.
        const affected = this.live.filter(
          ({ copy }) => copy.file === event.file || currentName(copy) === event.file,
        );
        end(
          affected.filter(({ ranges }) => event.ranges.length === 0 || overlap(ranges, event.ranges)),
          'lost',
        );
        break;
      }
    }
  }

  /** Asks the disk which copies are now durable, since a sync may also cover other files. */
  private noteSynced(disk: MachineDisk, time: Nanos): void {
    const unsyncedCopies = this.live.filter(isUnsynced);
    if (unsyncedCopies.length === 0) return;
    const unsynced = disk.unsyncedData();
    const isDurable = ({ copy, ranges }: Tracked) =>
      !unsynced.some((data) => data.file === currentName(copy) && overlap(ranges, data.ranges));
    for (const tracked of unsyncedCopies.filter(isDurable)) this.change(tracked, { synced: time });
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
