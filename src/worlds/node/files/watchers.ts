import { type Inode, isDirectory } from './inode.ts';

/** A watch event: `rename` if an entry was added or removed, `change` if contents or attributes changed. */
export type FileEvent = 'rename' | 'change';

/** `name` is the changed entry of a watched directory, or null for the watched file itself. */
export type FileListener = (event: FileEvent, name: string | null) => void;

/** Listeners for changes to files and directories, modelled on inotify(7). */
export class Watchers {
  private readonly listeners = new Map<Inode, Set<FileListener>>();
  /** Called when a program adds a watch. */
  onWatch = (): void => {};

  get hasWatches(): boolean {
    return this.listeners.size > 0;
  }

  /** Adds a watch, and returns a function that removes it. */
  watch(inode: Inode, listener: FileListener): () => void {
    this.onWatch();
    const listeners = this.listeners.get(inode) ?? new Set();
    this.listeners.set(inode, listeners.add(listener));
    return () => {
      listeners.delete(listener);
      if (listeners.size === 0 && this.listeners.get(inode) === listeners) this.listeners.delete(inode);
    };
  }

  /** Notifies watchers of a file and of its directory that the file has changed. */
  notify(inode: Inode, event: FileEvent): void {
    if (this.listeners.size === 0) return;
    this.emit(inode, event, null);
    if (inode.parent !== null) this.emit(inode.parent, event, inode.name);
  }

  /** Notifies watchers of a directory that a name was added or removed. */
  notifyName(directory: Inode, name: string): void {
    if (this.listeners.size > 0) this.emit(directory, 'rename', name);
  }

  /** Notifies watchers of a file that it was moved. */
  notifyMoved(inode: Inode): void {
    if (this.listeners.size > 0) this.emit(inode, 'rename', null);
  }

  /**
   * Notifies the watchers of a file that it was unlinked. Removing the last link also ends the watch, which inotify
   * reports as a second event.
   */
  notifyRemoved(inode: Inode): void {
    if (this.listeners.size === 0) return;
    if (!isDirectory(inode)) this.emit(inode, 'change', null);
    if (inode.links > 0) return;
    this.emit(inode, 'rename', null);
    this.emit(inode, 'rename', null);
    this.listeners.delete(inode);
  }

  /** Calls the listeners of one file or directory. */
  emit(inode: Inode, event: FileEvent, name: string | null): void {
    for (const listener of [...(this.listeners.get(inode) ?? [])]) listener(event, name);
  }
}
