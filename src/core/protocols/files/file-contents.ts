import type { Contents, TableChanges } from '../contents.ts';
import type { Disk, DiskContext, FileEvent } from '../disk.ts';
import { isInLevelDb, isNumbered } from './binary-stores.ts';
import { isIgnored } from './data-files.ts';
import { type FileState, MAX_HASHED_BYTES, stateOf } from './file-content.ts';
import { childOf, nameOf, parentOf, shapeOf } from './file-names.ts';

/** The most paths whose changes are compared. */
const MAX_PATHS = 10_000;

const MISSING: FileState = { content: undefined, isBinary: false };

/** The state of a path at `begin`. */
interface Original extends FileState {
  readonly disk: Disk;
}

/** A path whose content differs from that at `begin`. */
interface Change {
  readonly path: string;
  readonly before: Original;
  readonly after: FileState;
}

/** The plain files of a host. It saves each file just before its first change, so its cost depends only on the files that change. */
export class FileContents implements Contents {
  private readonly context: DiskContext;
  /** Undefined before `begin`. */
  private originals: Map<string, Original> | undefined;
  /** The paths at which a whole tree may have appeared. */
  private readonly trees = new Set<string>();
  /** The paths whose original file has been emptied, removed or replaced. */
  private readonly replaced = new Set<string>();
  private readonly transientTables = new Set<string>();
  private readonly blindSpots = new Set<string>();

  constructor(context: DiskContext) {
    this.context = context;
  }

  get hasBegun(): boolean {
    return this.originals !== undefined;
  }

  get unread(): string[] {
    return [...this.blindSpots];
  }

  get transient(): string[] {
    return [...this.transientTables].sort();
  }

  async begin(): Promise<void> {
    this.originals = new Map();
    for (const set of [this.trees, this.replaced, this.transientTables, this.blindSpots]) set.clear();
  }

  /** Saves the files that an event may change. */
  beforeChange({ kind, path, from, disk }: FileEvent): void {
    const { originals } = this;
    if (originals === undefined) return;
    if (kind === 'created') originals.set(path, { disk, ...MISSING });
    const removed = kind === 'remove' ? path : kind === 'rename' ? from : undefined;
    if (removed !== undefined)
      for (const inner of this.walk(disk, removed)) {
        const isNew = this.save(disk, inner)?.content === undefined;
        this.replaced.add(inner);
        if (isNew && disk.entry(inner) !== undefined) this.transientTables.add(this.tableOf(inner));
      }
    if (kind === 'rename' || kind === 'copy') {
      for (const inner of this.walk(disk, path)) {
        this.save(disk, inner);
        this.replaced.add(inner);
      }
      this.trees.add(path);
    }
    if (originals.get(path)?.content !== '' && originals.has(path) && disk.entry(path)?.size === 0)
      this.replaced.add(path);
    // One call may create all missing ancestors.
    let missing = path;
    while (this.save(disk, missing)?.content === undefined && disk.entry(parentOf(missing)) === undefined) {
      if (missing === '/') break;
      missing = parentOf(missing);
    }
  }

  async changes(): Promise<Record<string, TableChanges>> {
    const tables: Record<string, { added: unknown[]; removed: unknown[] }> = {};
    for (const { path, before, after } of this.comparable(this.changedPaths())) {
      const name = nameOf(path, this.context.workingDirectory);
      const { added, removed } = (tables[this.tableOf(path)] ??= { added: [], removed: [] });
      if (before.content !== undefined) removed.push({ path: name, content: before.content });
      if (after.content !== undefined) added.push({ path: name, content: after.content });
    }
    return tables;
  }

  private changedPaths(): Change[] {
    const originals = new Map(this.originals);
    for (const tree of this.trees) {
      const disk = originals.get(tree)?.disk;
      for (const path of disk === undefined ? [] : this.walk(disk, tree))
        if (!originals.has(path)) originals.set(path, { disk: disk!, ...MISSING });
    }
    return [...originals.keys()].sort().flatMap((path) => {
      if (isIgnored(path, this.context) || this.context.isTaken(path)) return [];
      const before = originals.get(path)!;
      const after = this.stateAt(before.disk, path);
      return JSON.stringify(before.content) === JSON.stringify(after.content)
        ? []
        : [{ path, before, after }];
    });
  }

  /** Leaves out the files of embedded stores, and names them as blind spots. */
  private comparable(changes: readonly Change[]): Change[] {
    const isInPlace = ({ path, before, after }: Change) =>
      before.content !== undefined && after.isBinary && !this.replaced.has(path);
    const stores = new Set(changes.filter(isInPlace).map(({ path }) => parentOf(path)));
    return changes.filter((change) => {
      const { path, before, after } = change;
      const directory = parentOf(path);
      const isText = [before, after].some(({ content, isBinary }) => !isBinary && (content ?? '') !== '');
      if (isInLevelDb(before.disk, directory, path))
        this.blindSpots.add(`the LevelDB or RocksDB store in ${this.shapeAt(directory)}`);
      else if (stores.has(directory) && isNumbered(path) && !isText)
        this.blindSpots.add(`the numbered binary files in ${this.shapeAt(directory)}`);
      else if (isInPlace(change))
        this.blindSpots.add(`the binary file ${this.shapeAt(path)}, which changes in place`);
      else return true;
      return false;
    });
  }

  /** Returns undefined if there are too many paths. */
  private save(disk: Disk, path: string): Original | undefined {
    const originals = this.originals!;
    if (originals.has(path)) return originals.get(path);
    if (originals.size >= MAX_PATHS)
      return void this.blindSpots.add(`the changed files after the first ${MAX_PATHS}`);
    const original = {
      disk,
      ...(this.context.isTaken(path) ? { content: null, isBinary: false } : this.stateAt(disk, path)),
    };
    originals.set(path, original);
    return original;
  }

  private stateAt(disk: Disk, path: string): FileState {
    const entry = disk.entry(path);
    if (entry !== undefined && entry.size > MAX_HASHED_BYTES)
      this.blindSpots.add(
        `the content of ${this.shapeAt(path)}, which is larger than ${MAX_HASHED_BYTES / 2 ** 20} MiB`,
      );
    return entry === undefined ? MISSING : stateOf(disk, path, entry);
  }

  /** Lists a path and everything below it. */
  private walk(disk: Disk, root: string): string[] {
    const paths = [root];
    for (const path of paths) {
      if (paths.length > MAX_PATHS) {
        this.blindSpots.add(`the files in ${this.shapeAt(root)} after the first ${MAX_PATHS}`);
        break;
      }
      if (disk.entry(path)?.type !== 'directory' || isIgnored(path, this.context)) continue;
      for (const name of disk.list(path).sort()) paths.push(childOf(path, name));
    }
    return paths;
  }

  private shapeAt(path: string): string {
    return shapeOf(nameOf(path, this.context.workingDirectory));
  }

  private tableOf(path: string): string {
    return `files/${this.shapeAt(path).replace(/^\//, '')}`;
  }
}
