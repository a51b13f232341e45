import { ERRNO } from '../kernel/errno.ts';
import { Description, POLLIN } from './description.ts';

// Events of inotify(7).
export const IN_ACCESS = 0x1;
export const IN_MODIFY = 0x2;
export const IN_ATTRIB = 0x4;
export const IN_CLOSE_WRITE = 0x8;
export const IN_CLOSE_NOWRITE = 0x10;
export const IN_OPEN = 0x20;
export const IN_MOVED_FROM = 0x40;
export const IN_MOVED_TO = 0x80;
export const IN_CREATE = 0x100;
export const IN_DELETE = 0x200;
export const IN_DELETE_SELF = 0x400;
const IN_MOVE_SELF = 0x800;
const IN_Q_OVERFLOW = 0x4000;
const IN_IGNORED = 0x8000;
export const IN_ISDIR = 0x40000000;
const IN_ONESHOT = 0x80000000;

export const IN_ALL_EVENTS = 0xfff;
// Flags of inotify_add_watch(2).
export const IN_ONLYDIR = 0x1000000;
export const IN_DONT_FOLLOW = 0x2000000;

/** The maximum queue length (the default of fs.inotify.max_queued_events). Further events are lost. */
const MAX_QUEUED_EVENTS = 16_384;

interface Watch {
  path: string;
  mask: number;
}

/** A listener for file events on a machine. */
export interface FileWatcher {
  /** Reports an event on the file at `path`, or on the entry `name` of that directory. */
  report(path: string, eventMask: number, name?: string, cookie?: number): void;
  /** Updates watches after a rename. */
  follow(from: string, to: string): void;
}

/** An inotify(7) instance. */
export class Watcher extends Description implements FileWatcher {
  private readonly watches = new Map<number, Watch>();
  private readonly events: Buffer[] = [];
  private readonly onClose: (watcher: Watcher) => void;
  private lastWatchId = 0;

  constructor(onClose: (watcher: Watcher) => void) {
    super();
    this.onClose = onClose;
  }

  get ready(): number {
    return this.events.length > 0 ? POLLIN : 0;
  }

  override get readable(): number {
    return this.events.reduce((sum, { length }) => sum + length, 0);
  }

  add(path: string, mask: number): number {
    const IN_MASK_ADD = 0x20000000;
    const existing = [...this.watches].find(([, watch]) => watch.path === path);
    if (existing === undefined) {
      this.watches.set(++this.lastWatchId, { path, mask });
      return this.lastWatchId;
    }
    const [id, watch] = existing;
    watch.mask = (mask & IN_MASK_ADD) === 0 ? mask : watch.mask | mask;
    return id;
  }

  remove(id: number): number {
    if (!this.watches.delete(id)) return ERRNO.EINVAL;
    this.push(id, IN_IGNORED, '', 0);
    return 0;
  }

  report(path: string, eventMask: number, name = '', cookie = 0): void {
    for (const [id, watch] of this.watches) {
      if (watch.path !== path) continue;
      const isWanted = (eventMask & watch.mask & ~IN_ISDIR) !== 0;
      if (isWanted) this.push(id, eventMask, name, cookie);
      if (eventMask === IN_DELETE_SELF || (isWanted && (watch.mask & IN_ONESHOT) !== 0)) this.remove(id);
    }
  }

  follow(from: string, to: string): void {
    this.report(from, IN_MOVE_SELF);
    for (const watch of this.watches.values())
      if (watch.path === from || watch.path.startsWith(`${from}/`))
        watch.path = to + watch.path.slice(from.length);
  }

  read(limit: number): Uint8Array | number {
    const { events } = this;
    if (events.length === 0) return ERRNO.EAGAIN;
    let [count, size] = [0, 0];
    while (count < events.length && size + events[count]!.length <= limit) size += events[count++]!.length;
    return count === 0 ? ERRNO.EINVAL : Buffer.concat(events.splice(0, count));
  }

  write(): number {
    return ERRNO.EBADF;
  }

  protected close(): void {
    this.onClose(this);
  }

  /** Queues a `struct inotify_event`, unless it equals the last queued event. */
  private push(id: number, eventMask: number, name: string, cookie: number): void {
    const nameBytes = name === '' ? 0 : Math.ceil((Buffer.byteLength(name) + 1) / 16) * 16;
    const event = Buffer.alloc(16 + nameBytes);
    event.writeInt32LE(id, 0);
    event.writeUInt32LE(eventMask, 4);
    event.writeUInt32LE(cookie, 8);
    event.writeUInt32LE(nameBytes, 12);
    event.write(name, 16);
    if (this.events.at(-1)?.equals(event) || this.events.length > MAX_QUEUED_EVENTS) return;
    if (this.events.length === MAX_QUEUED_EVENTS) {
      const NO_WATCH = -1;
      event.writeInt32LE(NO_WATCH, 0);
      event.writeUInt32LE(IN_Q_OVERFLOW, 4);
      event.fill(0, 8);
      this.events.push(event.subarray(0, 16));
      return;
    }
    this.events.push(event);
    this.changed();
  }
}
