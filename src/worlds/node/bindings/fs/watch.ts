import { basename } from 'node:path';
import type { Alarm } from '../../../sim/event-queue.ts';
import type { Inode } from '../../files/inode.ts';
import { find } from '../../files/lookup.ts';
import type { FileEvent } from '../../files/watchers.ts';
import type { Binding, Untyped } from '../../realm/internals.ts';
import { NativeHandle, NEXT_ITERATION_NS } from '../network/native-handle.ts';
import type { Owner } from '../owner.ts';
import { withOverrides } from '../pass-through.ts';
import { STATS_FIELDS, statsOf } from './attributes.ts';
import { orErrno } from './errors.ts';
import { encoded, filesOf, type PathArgument, textOf } from './process-files.ts';

/** `internalBinding('fs_event_wrap')`: `fs.watch`, with the events of inotify(7). */
export function fileEvents(owner: Owner, real: Binding): Binding {
  class FSEvent extends NativeHandle {
    onchange?: (status: number, event: FileEvent, name: unknown) => void;
    private stop: (() => void) | null = null;
    private readonly pendingEvents: { readonly event: FileEvent; readonly name: string }[] = [];

    constructor() {
      super(owner);
    }

    get initialized(): boolean {
      return this.stop !== null;
    }

    /** Returns 0 or an errno. */
    start(path: PathArgument, persistent: boolean, _recursive: boolean, encoding?: string): number {
      const files = filesOf(owner);
      const inode = findOrErrno(owner, path);
      if (typeof inode === 'number') return inode;
      if (!persistent) this.unref();
      const watchedName = basename(textOf(path));
      this.stop = files.disk.watchers.watch(inode, (event, name) =>
        this.queue(event, name ?? watchedName, encoding),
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
      const last = this.pendingEvents.at(-1);
      if (event === 'change' && last?.event === event && last.name === name) return;
      this.pendingEvents.push({ event, name });
      if (last !== undefined) return;
      const { kernel } = owner;
      kernel.at(kernel.now + NEXT_ITERATION_NS, () =>
        owner.async.as(this, () => {
          for (const { event, name } of this.pendingEvents.splice(0))
            if (!this.isClosed) this.onchange?.(0, event, encoded(owner, name, encoding));
        }),
      );
    }
  }

  return withOverrides(real, { FSEvent });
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
      const emptyStats = this.bigint ? new BigInt64Array(STATS_FIELDS) : new Float64Array(STATS_FIELDS);
      let previous: Stats | null = null;
      let lastStatus = 0;
      const poll = (): void => {
        this.alarm = kernel.at(kernel.now + Math.max(1, interval) * 1e6, poll);
        const inode = findOrErrno(owner, path);
        const status = typeof inode === 'number' ? inode : 0;
        const current = typeof inode === 'number' ? emptyStats : statsOf(inode, this.bigint);
        const hasChanged =
          status === 0 && lastStatus === 0
            ? previous !== null && differ(current, previous)
            : status !== lastStatus;
        if (hasChanged) this.report(status, current, previous ?? emptyStats);
        lastStatus = status;
        previous = current;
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

    private report(status: number, current: Stats, previous: Stats): void {
      const both = this.bigint ? new BigInt64Array(2 * STATS_FIELDS) : new Float64Array(2 * STATS_FIELDS);
      both.set(current as Untyped);
      both.set(previous as Untyped, STATS_FIELDS);
      const { kernel } = owner;
      kernel.at(kernel.now + NEXT_ITERATION_NS, () =>
        owner.async.as(this, () => {
          if (!this.isClosed) this.onchange?.(status, both);
        }),
      );
    }
  };
}

type Stats = Float64Array | BigInt64Array;

/** Whether two `Stats` differ in any field but the link count and the access time. */
function differ(a: Stats, b: Stats): boolean {
  const LINKS = 2;
  const ACCESSED = [10, 11];
  return a.some((value, i) => value !== b[i] && i !== LINKS && !ACCESSED.includes(i));
}

function findOrErrno(owner: Owner, path: PathArgument): Inode | number {
  const files = filesOf(owner);
  return orErrno(() => find(files.disk.root, files.absolute(path)));
}
