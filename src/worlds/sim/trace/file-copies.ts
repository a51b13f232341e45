import type { DiskEvent } from '../../../core/faults/storage/disk-event.ts';
import type { FileCopy } from '../../../core/world/data-trail.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { MachineDisk } from '../machine.ts';

type Range = readonly [from: number, to: number];

interface Tracked {
  copy: FileCopy;
  readonly ranges: Range[];
}

/** Tracks byte ranges of one disk through syncs, renames and faults, until they are gone. */
export class FileCopies {
  private live: Tracked[] = [];
  private readonly report: (copy: FileCopy) => void;

  /** `report` receives a copy whenever it changes. */
  constructor(report: (copy: FileCopy) => void) {
    this.report = report;
  }

  /** Starts tracking a range. Unconfirmed ranges, which might hold the value, are merged into one copy per file. */
  add(copy: FileCopy, range: Range): void {
    const same = this.live.find(
      (tracked) => !tracked.copy.isMatch && nameOf(tracked.copy) === copy.file && isUnsynced(tracked),
    );
    if (!copy.isMatch && same !== undefined) {
      same.ranges.push(range);
      return;
    }
    this.live.push({ copy, ranges: [range] });
    this.report(copy);
  }

  observe(event: DiskEvent, disk: MachineDisk, time: Nanos): void {
    if (this.live.length === 0) return;
    const inFile = (file: string) => this.live.filter(({ copy }) => nameOf(copy) === file);
    const end = (gone: readonly Tracked[], how: NonNullable<FileCopy['gone']>['how']) => {
      for (const tracked of gone) this.change(tracked, { gone: { time, how } });
      this.live = this.live.filter((tracked) => !gone.includes(tracked));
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
        const named = this.live.filter(({ copy }) => copy.file === event.file || nameOf(copy) === event.file);
        end(
          named.filter(({ ranges }) => event.ranges.length === 0 || overlap(ranges, event.ranges)),
          'lost',
        );
        break;
      }
    }
  }

  /** Asks the disk which copies are now durable, since a sync may also cover other files. */
  private noteSynced(disk: MachineDisk, time: Nanos): void {
    const waiting = this.live.filter(isUnsynced);
    if (waiting.length === 0) return;
    const unsynced = disk.unsyncedData();
    const isSafe = ({ copy, ranges }: Tracked) =>
      !unsynced.some((data) => data.file === nameOf(copy) && overlap(ranges, data.ranges));
    for (const tracked of waiting.filter(isSafe)) this.change(tracked, { synced: time });
  }

  private change(tracked: Tracked, change: Partial<FileCopy>): void {
    tracked.copy = { ...tracked.copy, ...change };
    this.report(tracked.copy);
  }
}

function isUnsynced({ copy }: Tracked): boolean {
  return copy.synced === undefined && copy.syncFailed === undefined;
}

function nameOf({ file, renamed }: FileCopy): string {
  return renamed?.to ?? file;
}

function overlap(some: readonly Range[], others: readonly Range[]): boolean {
  return some.some(([from, to]) => others.some(([begin, end]) => from < end && begin < to));
}
