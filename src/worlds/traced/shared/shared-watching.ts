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

const NAMES = IN_CREATE | IN_DELETE | IN_MOVED_FROM | IN_MOVED_TO;

/** Reports to simulated programs what traced ones do to the files that they watch, and the other way round. */
export class SharedWatching implements FileWatcher {
  private readonly simulated: FileSystem;
  private readonly watchers: Set<FileWatcher>;

  /** `watchers`: those of the traced programs. As long as there are none, their calls are not looked at. */
  constructor(simulated: FileSystem, watchers: Set<FileWatcher>) {
    this.simulated = simulated;
    this.watchers = watchers;
    simulated.watchers.onWatch = () => void watchers.add(this);
    if (simulated.watchers.areAny) watchers.add(this);
  }

  /** A simulated program has changed something. */
  notify(path: string, what: number, cookie?: number): void {
    reportChange(this.others, path, what, cookie);
  }

  /** A simulated program has renamed a file or folder. */
  moved(from: string, to: string, cookie: number): void {
    this.notify(from, IN_MOVED_FROM, cookie);
    this.notify(to, IN_MOVED_TO, cookie);
    for (const watcher of this.others) watcher.follow(from, to);
  }

  report(path: string, what: number, name = ''): void {
    const event = (what & NAMES) !== 0 ? 'rename' : (what & (IN_MODIFY | IN_ATTRIB)) !== 0 ? 'change' : null;
    if (event === null) return;
    const inode = this.find(path);
    if (inode !== null) this.simulated.watchers.emit(inode, event, name === '' ? null : name);
  }

  /** Null where the file is gone by now. */
  private find(path: string): Inode | null {
    try {
      return lookup(this.simulated.root, path, 'keep').inode;
    } catch (error) {
      if (error instanceof FileError) return null;
      throw error;
    }
  }

  follow(): void {}

  private get others(): FileWatcher[] {
    return [...this.watchers].filter((watcher) => watcher !== this);
  }
}
