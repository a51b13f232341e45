import { ERRNO } from '../kernel/errno.ts';
import { Description, READABLE } from './description.ts';

// What has happened (inotify(7)).
export const READ = 0x1;
export const MODIFIED = 0x2;
export const ATTRIBUTES = 0x4;
export const CLOSED_WRITTEN = 0x8;
export const CLOSED_UNWRITTEN = 0x10;
export const OPENED = 0x20;
export const MOVED_FROM = 0x40;
export const MOVED_TO = 0x80;
export const CREATED = 0x100;
export const DELETED = 0x200;
export const DELETED_ITSELF = 0x400;
const MOVED_ITSELF = 0x800;
const OVERFLOW = 0x4000;
const IGNORED = 0x8000;
export const IS_FOLDER = 0x40000000;
const ONCE = 0x80000000;

/** All that can happen to a file. */
export const ALL = 0xfff;
// How a path is watched: only if it is a folder, and where it is a symbolic link that and not its target.
export const FOLDERS_ONLY = 0x1000000;
export const OF_LINKS = 0x2000000;

/** Events that wait at most, as a machine has it by default (fs.inotify.max_queued_events); the rest is lost. */
const MAX_WAITING = 16_384;

interface Watch {
  path: string;
  mask: number;
}

/** Gets to know what happens to the files of a machine. */
export interface FileWatcher {
  /** It has happened to the file at `path`, or to the one called `name` in that folder. */
  report(path: string, what: number, name?: string, cookie?: number): void;
  /** The file at `from` has another name now. */
  follow(from: string, to: string): void;
}

/** Reports to a program what happens to files and folders (inotify(7)). */
export class Watcher extends Description implements FileWatcher {
  private readonly watches = new Map<number, Watch>();
  private readonly events: Buffer[] = [];
  private readonly forget: (one: Watcher) => void;
  private last = 0;

  constructor(forget: (one: Watcher) => void) {
    super();
    this.forget = forget;
  }

  get ready(): number {
    return this.events.length > 0 ? READABLE : 0;
  }

  override get readable(): number {
    return this.events.reduce((sum, { length }) => sum + length, 0);
  }

  add(path: string, mask: number): number {
    const ADDS = 0x20000000;
    const there = [...this.watches].find(([, watch]) => watch.path === path);
    if (there === undefined) {
      this.watches.set(++this.last, { path, mask });
      return this.last;
    }
    const [id, watch] = there;
    watch.mask = (mask & ADDS) === 0 ? mask : watch.mask | mask;
    return id;
  }

  remove(id: number): number {
    if (!this.watches.delete(id)) return ERRNO.EINVAL;
    this.push(id, IGNORED, '', 0);
    return 0;
  }

  report(path: string, what: number, name = '', cookie = 0): void {
    for (const [id, watch] of this.watches) {
      if (watch.path !== path) continue;
      const isWanted = (what & watch.mask & ~IS_FOLDER) !== 0;
      if (isWanted) this.push(id, what, name, cookie);
      if (what === DELETED_ITSELF || (isWanted && (watch.mask & ONCE) !== 0)) this.remove(id);
    }
  }

  follow(from: string, to: string): void {
    this.report(from, MOVED_ITSELF);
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
    this.forget(this);
  }

  /** `struct inotify_event`. */
  private push(id: number, what: number, name: string, cookie: number): void {
    const room = name === '' ? 0 : Math.ceil((Buffer.byteLength(name) + 1) / 16) * 16;
    const event = Buffer.alloc(16 + room);
    event.writeInt32LE(id, 0);
    event.writeUInt32LE(what, 4);
    event.writeUInt32LE(cookie, 8);
    event.writeUInt32LE(room, 12);
    event.write(name, 16);
    if (this.events.at(-1)?.equals(event) || this.events.length > MAX_WAITING) return;
    if (this.events.length === MAX_WAITING) {
      const NO_WATCH = -1;
      event.writeInt32LE(NO_WATCH, 0);
      event.writeUInt32LE(OVERFLOW, 4);
      event.fill(0, 8);
      this.events.push(event.subarray(0, 16));
      return;
    }
    this.events.push(event);
    this.changed();
  }
}
