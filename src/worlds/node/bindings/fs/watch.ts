import { basename } from 'node:path';
import type { Alarm } from '../../../sim/event-queue.ts';
import type { Inode } from '../../files/inode.ts';
import { find } from '../../files/lookup.ts';
import type { FileEvent } from '../../files/watchers.ts';
import type { Binding, Untyped } from '../../realm/internals.ts';
import { changed } from '../lent.ts';
import { NativeHandle, NEXT_ROUND } from '../network/native-handle.ts';
import type { Owner } from '../owner.ts';
import { STATS_FIELDS, statsOf } from './attributes.ts';
import { orErrno } from './errors.ts';
import { encoded, filesOf, type PathArgument, textOf } from './process-files.ts';

/** `internalBinding('fs_event_wrap')`: `fs.watch`, with the events of inotify(7). */
export function fileEvents(owner: Owner, real: Binding): Binding {
  class FSEvent extends NativeHandle {
    onchange?: (status: number, event: FileEvent, name: unknown) => void;
    private stop: (() => void) | null = null;
    private readonly waiting: { readonly event: FileEvent; readonly name: string }[] = [];

    constructor() {
      super(owner);
    }

    get initialized(): boolean {
      return this.stop !== null;
    }

    /** Returns 0 or an errno. */
    start(path: PathArgument, persistent: boolean, _recursive: boolean, encoding?: string): number {
      const files = filesOf(owner);
      const inode = foundOrErrno(owner, path);
      if (typeof inode === 'number') return inode;
      if (!persistent) this.unref();
      const self = basename(textOf(path));
      this.stop = files.disk.watchers.watch(inode, (event, name) =>
        this.queue(event, name ?? self, encoding),
      );
      return 0;
    }

    protected override get isActive(): boolean {
      return this.stop !== null && !this.isClosed;
    }

    protected override leave(): void {
      this.stop?.();
    }

    /** Queues an event, unless it repeats the last queued change. */
    private queue(event: FileEvent, name: string, encoding?: string): void {
      const last = this.waiting.at(-1);
      if (event === 'change' && last?.event === event && last.name === name) return;
      this.waiting.push({ event, name });
      if (last !== undefined) return;
      const { kernel } = owner;
      kernel.at(kernel.now + NEXT_ROUND, () =>
        owner.async.as(this, () => {
          for (const { event, name } of this.waiting.splice(0))
            if (!this.isClosed) this.onchange?.(0, event, encoded(owner, name, encoding));
        }),
      );
    }
  }

  return changed(real, { FSEvent });
}

/** Creates the polling class behind `fs.watchFile`. */
export function statWatcherClass(owner: Owner): Untyped {
  return class StatWatcher extends NativeHandle {
    onchange?: (status: number, stats: unknown) => void;
    private readonly bigint: boolean;
    private alarm: Alarm | null = null;

    constructor(bigint: boolean) {
      super(owner);
      this.bigint = bigint;
    }

    start(path: PathArgument, interval: number): number {
      const { kernel } = owner;
      const nothing = this.bigint ? new BigInt64Array(STATS_FIELDS) : new Float64Array(STATS_FIELDS);
      let before: Stats | null = null;
      let failure = 0;
      const poll = (): void => {
        this.alarm = kernel.at(kernel.now + Math.max(1, interval) * 1e6, poll);
        const inode = foundOrErrno(owner, path);
        const status = typeof inode === 'number' ? inode : 0;
        const now = typeof inode === 'number' ? nothing : statsOf(inode, this.bigint);
        const isNew =
          status === 0 && failure === 0 ? before !== null && differ(now, before) : status !== failure;
        if (isNew) this.report(status, now, before ?? nothing);
        failure = status;
        before = now;
      };
      poll();
      return 0;
    }

    protected override get isActive(): boolean {
      return this.alarm !== null;
    }

    protected override leave(): void {
      if (this.alarm !== null) this.alarm.wake = null;
      this.alarm = null;
    }

    private report(status: number, now: Stats, before: Stats): void {
      const both = this.bigint ? new BigInt64Array(2 * STATS_FIELDS) : new Float64Array(2 * STATS_FIELDS);
      both.set(now as Untyped);
      both.set(before as Untyped, STATS_FIELDS);
      const { kernel } = owner;
      kernel.at(kernel.now + NEXT_ROUND, () =>
        owner.async.as(this, () => {
          if (!this.isClosed) this.onchange?.(status, both);
        }),
      );
    }
  };
}

type Stats = Float64Array | BigInt64Array;

/** Whether two `Stats` differ in any field but the link count and the access time. */
function differ(one: Stats, other: Stats): boolean {
  const LINKS = 2;
  const ACCESSED = [10, 11];
  return one.some((value, i) => value !== other[i] && i !== LINKS && !ACCESSED.includes(i));
}

function foundOrErrno(owner: Owner, path: PathArgument): Inode | number {
  const files = filesOf(owner);
  return orErrno(() => find(files.disk.root, files.absolute(path)));
}
