import { type DiskPolicy, flipBit, HEALTHY_DISK, survivors, tornPart } from '../../core/faults/disk.ts';
import type { UnsyncedFate } from '../../core/faults/fault.ts';
import { rollBack, rollsBack } from '../../core/faults/sabotage/disk-sabotage.ts';
import type { PowerLoss } from '../../core/faults/unsynced-changes.ts';
import { type Disk, DiskError } from '../../core/world/node-program.ts';
import type { RandomStream } from '../../core/world/random.ts';
import { type Chance, streamOfChance } from './chance.ts';
import { type DiskSync, DiskSyncs } from './disk-syncs.ts';

/** A change of the cache that is not yet known to be on the platter. */
type Change =
  | { readonly do: 'append'; readonly file: string; readonly data: string }
  | { readonly do: 'write'; readonly file: string; readonly data: string }
  | { readonly do: 'rename'; readonly file: string; readonly to: string }
  | { readonly do: 'remove'; readonly file: string };

/** A sync under way, as the program named it. */
export interface Sync extends DiskSync {
  readonly tag: string;
  /** It makes changes before this number last. */
  readonly upTo: number;
}

type Files = Map<string, string>;

/**
 * Disk of a program that is written for the simulator: the files that it sees (the cache), those that are safe (the
 * platter), and the changes between them in order. Other disks undo what a power loss takes (`UnsyncedChanges`). This one
 * has a simpler contract, without folders and with one sync for everything; so it performs what survives on the platter,
 * and since strings share their text, an append costs the same however long the file is.
 */
export class SimDisk {
  policy: DiskPolicy = HEALTHY_DISK;
  private cache: Files = new Map();
  private platter: Files = new Map();
  private unsynced: Change[] = [];
  /** Changes that are on the platter or lost: the number of the first in `unsynced`. */
  private settled = 0;
  /** Changes before this number were covered by a sync that a sabotaged disk ignored. */
  private ignoredUpTo = 0;
  /** Changes before this number were made before any sabotage. */
  private spared = 0;
  private readonly random: RandomStream;
  private readonly pending: DiskSyncs;

  /** `chance`: that of syncs. */
  constructor(random: RandomStream, chance: Chance = streamOfChance(random)) {
    this.random = random;
    this.pending = new DiskSyncs(chance);
  }

  get syncs(): number {
    return this.pending.count;
  }

  read(file: string): string | null {
    return this.cache.get(file) ?? null;
  }

  list(): string[] {
    return [...this.cache.keys()].sort();
  }

  change(change: Change): void {
    if (change.do === 'append' || change.do === 'write') {
      if (this.policy.full) throw new DiskError('ENOSPC', `no space left for ${change.file}`);
      if (this.policy.eio > 0 && this.random.chance(this.policy.eio)) {
        throw new DiskError('EIO', `writing ${change.file} failed`);
      }
    } else if (!this.cache.has(change.file)) {
      throw new DiskError('ENOENT', `no file ${change.file}`);
    }
    perform(this.cache, change);
    this.unsynced.push(change);
    if (this.policy.sabotage === undefined) this.spared = this.settled + this.unsynced.length;
  }

  /** Begins a sync; the caller calls `finishSync` at its time. */
  beginSync(tag: string, now: number): Sync {
    // Field by field: to spread the object would cost as much as all the rest of a sync.
    const { done, fails, era } = this.pending.begin(this.policy, now);
    return { tag, upTo: this.settled + this.unsynced.length, done, fails, era };
  }

  /** Puts the changes that a sync covers on the platter, unless it failed. Returns false if the power went before. */
  finishSync(sync: Sync): boolean {
    if (this.pending.isLost(sync)) return false;
    const { sabotage } = this.policy;
    if (sabotage !== undefined && !sync.fails) {
      this.ignoredUpTo = sync.upTo;
      sabotage.onIgnored();
    } else if (!sync.fails && sync.upTo > this.settled) {
      for (const change of this.unsynced.splice(0, sync.upTo - this.settled)) perform(this.platter, change);
      this.settled = sync.upTo;
    }
    return true;
  }

  losePower(fate: UnsyncedFate): PowerLoss {
    const unsynced = this.unsynced.length;
    const { sabotage } = this.policy;
    const { whole, torn } = rollsBack(sabotage)
      ? rollBack(sabotage, unsynced, Math.max(0, this.spared - this.settled))
      : survivors(fate, unsynced, this.random);
    if (sabotage?.kind === 'ignore-fsync') sabotage.onLoss(this.ignoredUpTo - this.settled - whole);
    for (const change of this.unsynced.slice(0, whole)) perform(this.platter, change);
    const next = this.unsynced[whole];
    const tears = torn && next !== undefined && (next.do === 'append' || next.do === 'write');
    if (tears) perform(this.platter, { ...next, data: tornPart(next.data, this.random) });
    this.cache = new Map(this.platter);
    this.settled += unsynced;
    this.unsynced = [];
    this.pending.losePower();
    return { unsynced, kept: whole, torn: tears };
  }

  /** Flips a bit of safe data in some file whose name contains `name`; null when there is none. */
  flipBit(name: string): { file: string; at: number } | null {
    const files = [...this.platter].filter(([file, text]) => file.includes(name) && text.length > 0);
    if (files.length === 0) return null;
    files.sort(([a], [b]) => (a < b ? -1 : 1));
    const [file, text] = this.random.pick(files);
    const at = this.random.int(text.length);
    const flipped = flipBit(text, at, this.random);
    this.platter.set(file, flipped);
    const cached = this.cache.get(file);
    if (cached?.startsWith(text)) this.cache.set(file, flipped + cached.slice(text.length));
    return { file, at };
  }
}

/** The disk in a program's context: each call but `sync` is done at once. */
export function programDisk(disk: SimDisk, sync: (tag: string) => void): Disk {
  return {
    read: (file) => disk.read(file),
    list: () => disk.list(),
    append: (file, data) => disk.change({ do: 'append', file, data }),
    write: (file, data) => disk.change({ do: 'write', file, data }),
    rename: (from, to) => disk.change({ do: 'rename', file: from, to }),
    remove: (file) => disk.change({ do: 'remove', file }),
    sync,
  };
}

function perform(files: Files, change: Change): void {
  switch (change.do) {
    case 'append':
      files.set(change.file, (files.get(change.file) ?? '') + change.data);
      break;
    case 'write':
      files.set(change.file, change.data);
      break;
    case 'rename': {
      const text = files.get(change.file);
      if (text !== undefined) files.set(change.to, text);
      files.delete(change.file);
      break;
    }
    case 'remove':
      files.delete(change.file);
      break;
  }
}
