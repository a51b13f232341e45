import { type Inode, isDirectory } from './inode.ts';

/** Event of a watcher: a name was added or removed, or bytes or attributes changed. */
export type FileEvent = 'rename' | 'change';

/** `name`: the entry of the watched directory that changed; null for the watched file itself. */
export type FileListener = (event: FileEvent, name: string | null) => void;

/** Listeners for changes of files and directories, as by inotify(7). */
export class Watchers {
  private readonly listeners = new Map<Inode, Set<FileListener>>();
  /** Called when a program begins to watch something. */
  onWatch = (): void => {};

  get areAny(): boolean {
    return this.listeners.size > 0;
  }

  /** Returns the function that ends the watch. */
  watch(inode: Inode, listener: FileListener): () => void {
    this.onWatch();
    const there = this.listeners.get(inode) ?? new Set();
    this.listeners.set(inode, there.add(listener));
    return () => {
      there.delete(listener);
      if (there.size === 0 && this.listeners.get(inode) === there) this.listeners.delete(inode);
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

  /** Notifies watchers of a file that it has lost a name. With the last name the watch ends, which is an event of its own. */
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
