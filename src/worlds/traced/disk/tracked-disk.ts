import { fstatSync, mkdirSync, readdirSync } from 'node:fs';
import { outside } from '../../../core/determinism/thread-state.ts';
import { type DiskPolicy, HEALTHY_DISK } from '../../../core/faults/disk.ts';
import { DURABILITY, type FileSystemKind } from '../../../core/faults/durability.ts';
import type { Corruption, UnsyncedFate } from '../../../core/faults/fault.ts';
import { type Damage, matchesFile } from '../../../core/faults/storage/corruption.ts';
import type { CrashStates } from '../../../core/faults/storage/crash-states.ts';
import type { Stamp } from '../../../core/faults/storage/dirty-file.ts';
import type { ByteRange, DiskObservers, FileRanges } from '../../../core/faults/storage/disk-event.ts';
import { DiskSpace } from '../../../core/faults/storage/disk-space.ts';
import type { Spares } from '../../../core/faults/storage/file-pattern.ts';
import { type PowerLoss, UnsyncedChanges } from '../../../core/faults/unsynced-changes.ts';
import { removeTree } from '../../../core/runtime/remove.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { RandomStream } from '../../../core/world/random.ts';
import type { MachineDisk } from '../../sim/machine.ts';
import { filesIn } from './files-in.ts';
import type { ProcLinks } from './proc-links.ts';
import { TrackedFile } from './tracked-file.ts';
import type { VolatileNamesOptions } from './volatile-names.ts';

export interface VolatileFilesOptions extends VolatileNamesOptions {
  /** The directory with the files of the disk. */
  readonly folder: string;
  /** Other directories whose changes a power loss can undo. */
  readonly others?: readonly string[] | undefined;
  /** The directory whose files corruption faults damage. Default: `folder`. */
  readonly data?: string | undefined;
  /** The directory for in-memory files, which a power loss removes. */
  readonly memory: string;
  /** The file system to model. */
  readonly fileSystem: FileSystemKind;
  readonly random: RandomStream;
  readonly links: ProcLinks;
  readonly observers?: DiskObservers | undefined;
  now(): Nanos;
  /** The inode numbers of the files that processes have mapped. */
  mappedInodes(): ReadonlySet<number>;
  /** Called when a power loss has undone changes. */
  readonly onPowerLoss: () => void;
}

/** The disk of a machine with traced programs: real files, and the disk model that can undo their unsynced changes. */
export abstract class TrackedDisk implements MachineDisk {
  syncs = 0;
  /** Whether a block has been made unreadable, so that reads must be checked. */
  hasBadBlocks = false;
  /** The files to which snapshots hold a hard link. */
  pinned: ReadonlySet<string> = new Set();
  readonly observers: DiskObservers;
  readonly space: DiskSpace<string>;
  protected readonly options: VolatileFilesOptions;
  protected readonly unsynced: UnsyncedChanges<string>;
  /** The files that are dirty or mapped. Momus keeps them open, so that their inodes are not reused. */
  protected readonly tracked = new Map<string, TrackedFile>();
  /** Files that were truncated to zero and not closed since. */
  protected readonly rewritten = new Set<string>();
  /** For each file in `rewritten` that has new data, a function that checks whether the writer still has it open. */
  protected readonly rewriters = new Map<string, () => boolean>();
  private currentPolicy: DiskPolicy = HEALTHY_DISK;

  constructor(options: VolatileFilesOptions) {
    const { fileSystem, random, observers = new Set() } = options;
    const rules = DURABILITY[fileSystem];
    this.options = options;
    this.observers = observers;
    this.space = new DiskSpace(rules.space, random);
    this.unsynced = new UnsyncedChanges({
      rules,
      space: this.space,
      nameOf: (id) => options.shown(this.tracked.get(id)!.realPath),
      phase: random.fork('timers').float(),
      sabotage: () => this.policy.sabotage,
      observers,
    });
  }

  get policy(): DiskPolicy {
    return this.currentPolicy;
  }

  set policy(policy: DiskPolicy) {
    this.currentPolicy = policy;
    this.space.setFull(policy.full);
  }

  syncNames(): void {
    outside(() => this.unsynced.syncNames());
  }

  syncAll(): void {
    outside(() => {
      for (const id of this.tracked.keys()) this.collectMappedWrites(id);
      this.unsynced.syncAll();
      this.closeCleanFiles();
    });
  }

  /** Releases all tracked files at the end of the run. */
  close(): void {
    outside(() => {
      this.unsynced.syncAll();
      for (const file of this.tracked.values()) file.close();
      this.tracked.clear();
    });
  }

  /** The unsynced byte ranges, excluding writes through mappings. */
  unsyncedData(): FileRanges[] {
    return outside(() => this.unsynced.unsyncedData(this.options.now()));
  }

  crashStates(): CrashStates {
    return outside(() => {
      const mappedChanges = [...this.tracked].flatMap(([id, file]) =>
        file.mappedWrites(0, Infinity, true).map((change) => [id, change] as const),
      );
      return this.unsynced.crashStates(this.options.now(), mappedChanges);
    });
  }

  losePower(
    fate: UnsyncedFate,
    state?: number,
    spares?: Spares,
  ): PowerLoss & { readonly fileSystem: FileSystemKind } {
    const { memory, random, fileSystem, now, onPowerLoss } = this.options;
    return outside(() => {
      // Empty the directory instead of recreating it, because snapshots need its inode to stay the same.
      mkdirSync(memory, { recursive: true });
      for (const name of readdirSync(memory)) removeTree(`${memory}/${name}`);
      for (const id of this.tracked.keys()) this.unmap(id);
      const loss = this.unsynced.losePower(fate, random, { now: now(), state, spares });
      this.closeCleanFiles();
      onPowerLoss();
      return { fileSystem, ...loss };
    });
  }

  maybeEvict(): FileRanges[] {
    return outside(() => {
      this.unsynced.writeBack(this.options.now());
      for (const [id, { dropped }] of this.unsynced.files) if (dropped.size > 0) this.collectMappedWrites(id);
      return this.unsynced.maybeEvict(this.options.random);
    });
  }

  flipBit(pattern: string): Damage | null {
    return this.corrupt('bit-flip', pattern);
  }

  corrupt(how: Corruption | 'bit-flip', pattern: string): Damage | null {
    const { folder, data = folder, random, shown } = this.options;
    return outside(() => {
      this.unsynced.writeBack(this.options.now());
      const files = filesIn(data).map(({ id, path, size }) => {
        const open = () => {
          this.collectMappedWrites(id);
          return this.track(id, path, size);
        };
        return { id, file: shown(path), open };
      });
      const damage = this.unsynced.corrupt(
        how,
        files.filter(({ file }) => matchesFile(file, pattern)),
        random,
      );
      this.hasBadBlocks ||= how === 'unreadable';
      this.closeCleanFiles();
      return damage;
    });
  }

  protected stamp(): Stamp {
    return this.unsynced.stamp(this.options.now());
  }

  protected track(id: string, path: string, size: number): TrackedFile {
    const file = this.tracked.get(id) ?? new TrackedFile(path, size);
    this.tracked.set(id, file);
    return file;
  }

  /** Records the writes through mappings in a range of a file. */
  protected collectMappedWrites(id: string, [from, to]: ByteRange = [0, Infinity]): void {
    const file = this.tracked.get(id);
    if (file?.isMapped)
      for (const change of file.mappedWrites(from, to)) this.unsynced.addData(this.stamp(), id, change);
  }

  protected unmap(id: string): void {
    this.collectMappedWrites(id);
    this.tracked.get(id)?.unmap();
  }

  protected closeCleanFiles(): void {
    for (const [id, file] of this.tracked) {
      if (file.isMapped || this.unsynced.hasData(id)) continue;
      // The real file system may reuse the inode of a removed file.
      if (this.space.hasLayout(id) && fstatSync(file.descriptor()).nlink === 0) this.space.forget(id);
      file.close();
      this.tracked.delete(id);
      this.rewritten.delete(id);
      this.rewriters.delete(id);
    }
  }
}
