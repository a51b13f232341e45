import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { outside } from '../../../core/determinism/thread-state.ts';
import { type Inode, isDirectory, pathOf } from '../../node/files/inode.ts';
import type { SharedDisk } from './shared-disk.ts';

type Names = ReadonlyMap<string, Inode>;

/**
 * The entries of a real directory as simulated programs see them. `simulated` holds the in-memory entries that take precedence: devices, and the
 * project's files, which are cached across runs until the machine changes them.
 */
export class SharedNames extends Map<string, Inode> {
  private readonly files: SharedDisk;
  private readonly directory: Inode;
  private simulated: Names | (() => Names);

  constructor(files: SharedDisk, directory: Inode, simulated: Names | (() => Names) = new Map()) {
    super();
    this.files = files;
    this.directory = directory;
    this.simulated = simulated;
  }

  override get(name: string): Inode | undefined {
    const path = join(pathOf(this.directory), name);
    const inMemory = this.inMemoryEntries.get(name);
    if (inMemory === undefined || !this.files.isUnchanged(path, inMemory))
      return this.files.at(path, this.directory, name);
    if (isDirectory(inMemory) && !(inMemory.names instanceof SharedNames))
      inMemory.names = new SharedNames(this.files, inMemory, inMemory.names!);
    return inMemory;
  }

  override has(name: string): boolean {
    return this.get(name) !== undefined;
  }

  override get size(): number {
    return [...this.keys()].length;
  }

  override *keys(): MapIterator<string> {
    const real = this.files.real(pathOf(this.directory));
    const names = outside(() => {
      try {
        return readdirSync(real);
      } catch {
        return [];
      }
    });
    const hidden = this.files.machine.files.hiddenIn(real);
    yield* [...new Set([...names, ...this.inMemoryEntries.keys()])].filter(
      (name) => name !== hidden && this.has(name),
    );
  }

  override *entries(): MapIterator<[string, Inode]> {
    for (const name of this.keys()) {
      // A directory outside the run, such as a parent of the project, may lose an entry at any time.
      const inode = this.get(name);
      if (inode !== undefined) yield [name, inode];
    }
  }

  override *values(): MapIterator<Inode> {
    for (const [, inode] of this.entries()) yield inode;
  }

  override [Symbol.iterator](): MapIterator<[string, Inode]> {
    return this.entries();
  }

  private get inMemoryEntries(): Names {
    if (typeof this.simulated !== 'function') return this.simulated;
    const names = this.simulated();
    this.simulated = names;
    // Loading the entries has overwritten `directory.names`, so restore it.
    this.directory.names = this;
    return names;
  }
}
