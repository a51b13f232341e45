import { FileError } from '../../node/files/file-error.ts';
import type { FileSystem } from '../../node/files/file-system.ts';
import type { Inode } from '../../node/files/inode.ts';
import { lookup } from '../../node/files/lookup.ts';
import { reportChange } from '../calls/files/watching.ts';
import {
  type FileWatcher,
  IN_ATTRIB,
  IN_CREATE,
  IN_DELETE,
  IN_MODIFY,
  IN_MOVED_FROM,
  IN_MOVED_TO,
} from '../descriptors/watcher.ts';

const ENTRY_EVENTS = IN_CREATE | IN_DELETE | IN_MOVED_FROM | IN_MOVED_TO;

/** Forwards file events between traced and simulated programs, in both directions. */
export class SharedWatching implements FileWatcher {
  private readonly simulated: FileSystem;
  private readonly watchers: Set<FileWatcher>;

  /**
   * `watchers` is the traced machine's set. This object joins it only once a simulated program watches a file, because any watcher
   * slows down system calls.
   */
  constructor(simulated: FileSystem, watchers: Set<FileWatcher>) {
    this.simulated = simulated;
    this.watchers = watchers;
    simulated.watchers.onWatch = () => void watchers.add(this);
    if (simulated.watchers.hasWatches) watchers.add(this);
  }

  /** Reports a change by a simulated program to the traced watchers. */
  notify(path: string, mask: number, cookie?: number): void {
    reportChange(this.tracedWatchers, path, mask, cookie);
  }

  /** Reports a rename by a simulated program to the traced watchers. */
  moved(from: string, to: string, cookie: number): void {
    this.notify(from, IN_MOVED_FROM, cookie);
    this.notify(to, IN_MOVED_TO, cookie);
    for (const watcher of this.tracedWatchers) watcher.follow(from, to);
  }

  report(path: string, mask: number, name = ''): void {
    const event =
      (mask & ENTRY_EVENTS) !== 0 ? 'rename' : (mask & (IN_MODIFY | IN_ATTRIB)) !== 0 ? 'change' : null;
    if (event === null) return;
    const inode = this.find(path);
    if (inode !== null) this.simulated.watchers.emit(inode, event, name === '' ? null : name);
  }

  /** Returns null if the file no longer exists. */
  private find(path: string): Inode | null {
    try {
      return lookup(this.simulated.root, path, 'keep').inode;
    } catch (error) {
      if (error instanceof FileError) return null;
      throw error;
    }
  }

  follow(): void {}

  private get tracedWatchers(): FileWatcher[] {
    return [...this.watchers].filter((watcher) => watcher !== this);
  }
}
